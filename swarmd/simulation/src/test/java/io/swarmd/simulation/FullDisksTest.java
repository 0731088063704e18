package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.PrunedImage;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Old images are pruned from nodes whose disks are nearly full (docs/reference/dispatch/images.md, 13.6). */
class FullDisksTest {

  private static final Duration ROUND = Duration.ofMinutes(2);

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CheckedCluster cluster = new CheckedCluster(environment, 3, LogFaults.NONE);
  private final Answers answers = new Answers();

  FullDisksTest() {
    cluster.network().conditions(Conditions.GOOD);
    for (SimulatedWorker worker : cluster.workers()) {
      worker.machine().behavior(TaskBehavior.CALM);
      NodeDescription.Builder machine = worker.machine().describe().join().toBuilder().setCanManage(true);
      machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated");
      worker.changeHardware(machine.build());
    }
    cluster.start();
    advance(Duration.ofSeconds(10));
  }

  @Test
  void fullNodeKeepsServiceVersionsAndLastCopyOfBuiltImage() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(0);
    spec.getTaskBuilder().getContainerBuilder().setImage("web:1");
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { }));
    for (String image : List.of("web:2", "web:3")) {
      advance(Duration.ofSeconds(1));
      Service web = view().byName(Table.SERVICE, "web").iterator().next();
      spec.getTaskBuilder().getContainerBuilder().setImage(image);
      control().updateService(UpdateServiceRequest.newBuilder().setServiceId(web.getId())
          .setServiceVersion(web.getMeta().getVersion()).setSpec(spec).build(), answers.then(_ -> { }));
    }
    put("node-1", true, "web:0", "web:1", "web:2", "web:3");
    put("node-1", false, "only:1", "twice:1");
    put("node-2", false, "twice:1");
    put("node-2", true, "web:0");
    fill("node-1");
    advance(ROUND);

    assertThat(names("node-1")).containsExactly("web:1", "web:2", "web:3", "only:1");
    assertThat(names("node-2")).containsExactly("twice:1", "web:0");
    assertThat(record()).allMatch(PrunedImage::getConfirmed).map(pruned -> pruned.getImage().getNames(0))
        .containsExactly("web:0", "twice:1");

    put("node-1", true, "later:1");
    advance(Duration.ofMinutes(10));
    assertThat(names("node-1")).doesNotContain("later:1");
  }

  @Test
  void nodesThatFillAtOnceLeaveOneCopy() {
    List<String> all = List.of("node-1", "node-2", "node-3");
    all.forEach(node -> put(node, false, "built:1"));
    all.forEach(this::fill);
    advance(Duration.ofMinutes(25));
    assertThat(all.stream().flatMap(node -> names(node).stream())).containsExactly("built:1");
  }

  @Test
  void newLeaderIgnoresCopyBeingRemoved() {
    put("node-1", false, "built:1");
    put("node-2", false, "built:1");
    fill("node-2");
    for (int second = 0; second < ROUND.toSeconds() && record().isEmpty(); second++) {
      advance(Duration.ofSeconds(1));
    }
    advance(Duration.ofMillis(100));
    SimulatedManager old = cluster.leader().orElseThrow();
    cluster.crash(old);
    cluster.network().breakConnections(old.place());
    cluster.group().elect((old.member() + 1) % cluster.managers().size());
    fill("node-1");
    advance(Duration.ofMinutes(15));

    assertThat(names("node-2")).isEmpty();
    assertThat(names("node-1")).containsExactly("built:1");
    assertThat(record()).singleElement().matches(pruned -> !pruned.getConfirmed());
  }

  @Test
  void aLabelOnTheNodeOrTheClusterKeepsAllImages() {
    put("node-1", true, "old:1");
    put("node-2", true, "old:1");
    Node node = view().get(Table.NODE, "node-1").orElseThrow();
    NodeSpec.Builder labelled = node.getSpec().toBuilder();
    labelled.getAnnotationsBuilder().putLabels(PruneRecord.LABEL, "false");
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(node.getId()).setNodeVersion(node.getMeta().getVersion())
        .setSpec(labelled).build(), answers.then(_ -> { }));
    labelCluster("false");
    fill("node-1");
    fill("node-2");
    advance(ROUND);
    assertThat(record()).isEmpty();

    labelCluster("true");
    advance(ROUND);
    assertThat(names("node-1")).containsExactly("old:1");
    assertThat(names("node-2")).isEmpty();
  }

  private void labelCluster(String value) {
    Cluster settings = view().all(Table.CLUSTER).iterator().next();
    UpdateClusterRequest.Builder update = UpdateClusterRequest.newBuilder().setClusterId(settings.getId())
        .setClusterVersion(settings.getMeta().getVersion()).setSpec(settings.getSpec());
    update.getSpecBuilder().getAnnotationsBuilder().putLabels(PruneRecord.LABEL, value);
    control().updateCluster(update.build(), answers.then(_ -> { }));
    advance(Duration.ofSeconds(1));
  }

  private void put(String node, boolean inRegistry, String... names) {
    Stream.of(names).forEach(name -> cluster.images().on(node).add(
        StoredImage.newBuilder().setId("id of " + name).addNames(name).setInRegistry(inRegistry).build()));
  }

  /** Starts the agent again, so that it reports the disk at once. */
  private void fill(String node) {
    SimulatedWorker worker = cluster.workers().stream().filter(each -> each.nodeId().equals(node)).findFirst().orElseThrow();
    NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
    machine.getEngineBuilder().putLabels(DiskLabels.USED, "85%");
    worker.changeHardware(machine.build());
    cluster.crash(worker, false);
    cluster.start(worker);
  }

  private List<String> names(String node) {
    return cluster.images().on(node).stream().map(image -> image.getNames(0)).toList();
  }

  private List<PrunedImage> record() {
    return PruneRecord.read(view().get(Table.RESOURCE, PruneRecord.ID));
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }
}
