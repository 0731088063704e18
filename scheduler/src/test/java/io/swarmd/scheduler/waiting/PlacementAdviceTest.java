package io.swarmd.scheduler.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Service;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.Volume;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.store.Table;
import io.swarmd.store.state.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlacementAdviceTest {

  /** How many characters of a text docker shows. */
  private static final int SHOWN = 74;
  private static final long GIB = 1L << 30;

  private final List<Message> objects = new ArrayList<>();

  private void node(String name, String executor, State state) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getStatusBuilder().setState(state);
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, executor);
    node.getDescriptionBuilder().getResourcesBuilder().setNanoCpus(4_000_000_000L).setMemoryBytes(24 * GIB)
        .addGeneric(GenericResources.count("gpu", 1));
    objects.add(node.build());
  }

  private Optional<String> advice(String image, Consumer<TaskSpec.Builder> more) {
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);
    more.accept(service.getSpecBuilder().getTaskBuilder());
    List<Message> all = new ArrayList<>(objects);
    all.add(service.build());
    StoreState state = StoreState.of(all.toArray(Message[]::new));
    return ServiceAdvice.onNodes(state.get(Table.SERVICE, "web").orElseThrow(), state);
  }

  @Test
  void labelsOfOfeliaWarnOfStockEnginesAndOfOfeliaItself() {
    node("w1", "docker", State.READY);
    Service.Builder db = Service.newBuilder().setId("db");
    db.getSpecBuilder().getAnnotationsBuilder().putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.a.schedule", "@daily").putLabels("ofelia.job-exec.a.command", "date");
    assertThat(ServiceAdvice.onExecJobs(db.build(), StoreState.of(objects.toArray(Message[]::new)))).isEmpty();
    objects.add(Node.newBuilder().setId("w2").setStatus(NodeStatus.newBuilder().setState(State.READY)).build());
    assertThat(ServiceAdvice.onExecJobs(db.build(), StoreState.of(objects.toArray(Message[]::new)))).singleElement().asString()
        .endsWith("cannot run in tasks on stock Docker Engines");
    Service.Builder helper = Service.newBuilder().setId("helper");
    helper.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("mcuadros/ofelia");
    assertThat(ServiceAdvice.onExecJobs(db.build(), StoreState.of(helper.build()))).singleElement().asString()
        .startsWith("remove the service ofelia");
  }

  @Test
  void standaloneControllersAreNamedWithTheirNode() {
    Node.Builder node = Node.newBuilder().setId("n1");
    node.getDescriptionBuilder().setHostname("m1").getEngineBuilder()
        .putLabels("swarmd.controllers", "docker-swarm-autoscaler,swarm-cronjob");
    Service.Builder job = Service.newBuilder().setId("job");
    job.getSpecBuilder().getAnnotationsBuilder().putLabels("swarm.cronjob.enable", "true")
        .putLabels("swarm.cronjob.schedule", "@daily").putLabels("swarm.autoscaler", "true");
    assertThat(ServiceAdvice.onSchedule(job.build(), StoreState.of(node.build()))).singleElement().asString()
        .startsWith("remove the swarm-cronjob container on m1");
    assertThat(ServiceAdvice.onScaling(job.build(), StoreState.of(node.build()))).singleElement().asString()
        .startsWith("remove the docker-swarm-autoscaler container on m1");
  }

  @Test
  void warnsOfLabelsThatNoNodeSupports() {
    node("w1", "docker", State.READY);
    objects.add(Node.newBuilder().setId("w2").setStatus(NodeStatus.newBuilder().setState(State.READY)).build());
    Service.Builder service = Service.newBuilder().setId("web");
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("nginx");
    service.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.gpus", "all");
    assertThat(ServiceAdvice.onNodes(service.build(), StoreState.of(objects.toArray(Message[]::new))))
        .hasValue("add a node for swarmd.gpus=all: no node fits (no swarmd, swarmd is too old for swarmd.gpus)");
    Node.Builder able = ((Node) objects.getFirst()).toBuilder().setId("w3");
    able.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.engine.runtimes", "runc").putLabels("swarmd.gpus", "1");
    objects.add(able.build());
    assertThat(ServiceAdvice.onNodes(service.build(), StoreState.of(objects.toArray(Message[]::new)))).isEmpty();
  }

  @Test
  void everyRuleOfTheSchedulerIsWarnedOf() {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addPlatformsBuilder().setOs("windows");
    Node.Builder node = Node.newBuilder().setId("w1");
    node.getStatusBuilder().setState(State.READY);
    assertThat(ServiceAdvice.onNodes(service.build(), StoreState.of(node.build())))
        .hasValue("add a node for windows: no node fits (unsupported platform)");
  }

  private static void bind(TaskSpec.Builder task, String directory) {
    task.getContainerBuilder().addMounts(Mount.newBuilder().setType(Mount.Type.BIND).setSource(directory).setTarget("/x"));
  }

  @Test
  void containersNeedAnEngine() {
    node("m1", "process", State.READY);
    assertThat(advice("host", task -> {})).isEmpty();
    assertThat(advice("nginx", task -> {}))
        .hasValue("add a node with Docker Engine: no node has one for image nginx");
    assertThat(advice("host:latest", task -> task.getContainerBuilder().setTty(true)).orElseThrow())
        .endsWith("no node has one for a terminal");
    node("w1", "docker", State.READY);
    assertThat(advice("nginx", task -> {})).isEmpty();
    assertThat(advice("nginx", task -> task.getPlacementBuilder().addConstraints("node.hostname==m1")).orElseThrow())
        .startsWith("add a node with Docker Engine that its constraints allow: ");
  }

  @Test
  void warnsOfReservationLargerThanAnyNode() {
    node("w1", "docker", State.READY);
    assertThat(advice("nginx", task -> task.getResourcesBuilder().getReservationsBuilder().setMemoryBytes(24 * GIB)))
        .isEmpty();
    assertThat(advice("nginx", task -> task.getResourcesBuilder().getReservationsBuilder().setMemoryBytes(900 * GIB)))
        .hasValue("reserve no more than 24 GiB of memory: no node has more, and the service asks for 900 GiB");
    assertThat(advice("nginx", task -> task.getResourcesBuilder().getReservationsBuilder().setNanoCpus(8_000_000_000L)))
        .hasValue("reserve no more than 4 CPUs: no node has more, and the service asks for 8");
    assertThat(advice("nginx", task -> task.getResourcesBuilder().getReservationsBuilder()
        .addGeneric(GenericResources.count("gpu", 2))).orElseThrow()).startsWith("reserve less gpu, ");
  }

  @Test
  void aNodeThatHasNotFoundTheNewLeaderYetCounts() {
    node("m1", "docker", State.READY);
    node("w1", "docker", State.UNKNOWN);
    assertThat(advice("nginx", task -> task.getPlacementBuilder().addConstraints("node.hostname==w1"))).isEmpty();
  }

  @Test
  void aConstraintThatNoNodeMeetsIsNamed() {
    node("w1", "docker", State.READY);
    String text = advice("nginx", task -> task.getPlacementBuilder().addConstraints("node.hostname==w1")
        .addConstraints("node.labels.zone == nowhere")).orElseThrow();
    assertThat(text).isEqualTo("change a node or the constraint: no node meets node.labels.zone==nowhere")
        .hasSizeLessThan(SHOWN);
  }

  @Test
  void warnsOfBindMountOnMultipleNodes() {
    node("w1", "docker", State.READY);
    assertThat(advice("nginx", task -> bind(task, "/srv/data"))).isEmpty();
    node("w2", "docker", State.READY);
    assertThat(advice("nginx", task -> bind(task, "/srv/data")).orElseThrow())
        .startsWith("have /srv/data on all 2 nodes ");
    assertThat(advice("nginx", task -> task.getContainerBuilder().addMountsBuilder().setSource("/srv/data").setReadonly(true))
        .orElseThrow()).startsWith("have /srv/data on all 2 nodes that may run this, or choose one ");
    assertThat(advice("nginx", task -> bind(task, "/var/run/docker.sock"))).as("is on every machine").isEmpty();
    assertThat(advice("nginx", task -> bind(task, "/"))).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-39")
  void missingClusterVolumesAreNamed() {
    Service.Builder service = Service.newBuilder().setId("web");
    for (String source : List.of("data", "data", "logs", "group:fast", "group:slow")) {
      service.getSpecBuilder().getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.CLUSTER)
          .setSource(source);
    }
    Volume.Builder logs = Volume.newBuilder().setId("v1");
    logs.getSpecBuilder().setGroup("fast").getAnnotationsBuilder().setName("logs");
    assertThat(ServiceAdvice.of(service.build(), StoreState.of(logs.build()))).containsExactly(
        "create the cluster volume data: it does not exist",
        "create a cluster volume with --group slow: there is none").allMatch(text -> text.length() < SHOWN);
  }

  @Test
  void nodesThatAreDownAreIgnored() {
    node("w1", "process", State.DOWN);
    assertThat(advice("nginx", task -> {})).isEmpty();
  }
}
