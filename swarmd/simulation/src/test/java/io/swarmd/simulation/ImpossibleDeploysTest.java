package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Resources;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.route.HaproxyInstallation;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.store.Table;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A deploy changes nothing if a service can have no node (docs/reference/orchestration/stack-revisions.md, "Failures"). */
@Tag("longer")
class ImpossibleDeploysTest {

  private final DeployedStack shop = new DeployedStack(1, 1);
  private final Resources node = shop.swarm.view().get(Table.NODE, "w1").orElseThrow().getDescription().getResources();

  private static Arguments change(String message, BiConsumer<ServiceSpec.Builder, Resources> change) {
    return Arguments.of(message, change);
  }

  static Stream<Arguments> changes() {
    return Stream.of(
        change("no node meets node.labels.disk==ssd",
            (spec, _) -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.disk==ssd")),
        change("add a node for linux/s390x", (spec, _) ->
            spec.getTaskBuilder().getPlacementBuilder().addPlatformsBuilder().setOs("linux").setArchitecture("s390x")),
        change("reserve no more than", (spec, node) -> reserve(spec, node.getMemoryBytes() + 1)),
        change("change its replicas or reservations: the nodes have room for 2 of its 3 tasks", (spec, node) -> {
          reserve(spec, node.getMemoryBytes() / 2);
          spec.getReplicatedBuilder().setReplicas(3);
        }),
        change("limit it to no more than",
            (spec, node) -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(2 * node.getNanoCpus())),
        change("maximum of replicas per node: the nodes have room for 1 of its 2 tasks", (spec, _) -> {
          spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1);
          spec.getReplicatedBuilder().setReplicas(2);
        }),
        change("ports in host mode: the nodes have room for 1 of its 2 tasks", (spec, _) -> {
          publishOnHost(spec);
          spec.getReplicatedBuilder().setReplicas(2);
        }),
        change("create the cluster volume disk", (spec, _) -> spec.getTaskBuilder().getContainerBuilder().addMountsBuilder()
            .setType(Mount.Type.CLUSTER).setSource("disk").setTarget("/data")));
  }

  private static ServiceSpec.Builder reserve(ServiceSpec.Builder spec, long memory) {
    spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(memory);
    return spec;
  }

  private static ServiceSpec.Builder publishOnHost(ServiceSpec.Builder spec) {
    spec.getEndpointBuilder().addPortsBuilder().setPublishMode(PortConfig.PublishMode.HOST).setPublishedPort(81)
        .setTargetPort(81);
    return spec;
  }

  /** It has no port, so its old task would stop first. */
  private ServiceSpec.Builder worker(String name, int version) {
    ServiceSpec.Builder spec = shop.spec(name, version, Program.WORKER);
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==w1");
    return spec;
  }

  private void assertChangesNothing(String message, ServiceSpec.Builder... specs) {
    shop.outages.clear();
    shop.started.clear();

    StackRevision revision = shop.deploy(specs);

    assertThat(revision.getFailure().getReason()).isEqualTo(Reason.CANNOT_RUN);
    assertThat(revision.getFailure().getMessage()).startsWith("service shop_worker cannot run: ").contains(message);
    assertThat(revision.getRestored()).isTrue();
    assertThat(shop.starts()).isEmpty();
    assertThat(shop.outages).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changes")
  void nothingStopsOrStarts(String message, BiConsumer<ServiceSpec.Builder, Resources> change) {
    shop.deploy(shop.spec("migrate", 1, Program.JOB), worker("worker", 1));
    ServiceSpec.Builder impossible = worker("worker", 2);
    change.accept(impossible, node);

    assertChangesNothing(message, shop.spec("migrate", 2, Program.JOB), impossible);
  }

  @Test
  void onlyServicesThatStayKeepTheirRoom() {
    long most = node.getMemoryBytes() * 3 / 4;
    ServiceSpec.Builder other = publishOnHost(reserve(worker("other", 1), most));
    shop.deploy(other, worker("worker", 1));

    assertChangesNothing("room for 0 of its 1 task", other, reserve(worker("worker", 2), most));
    assertChangesNothing("room for 0 of its 1 task", other, publishOnHost(worker("worker", 2)));
    assertThat(shop.deploy(worker("other", 2), reserve(worker("worker", 2), most)).getGood()).isTrue();
  }

  @Test
  void routesNeedANodeWithHaproxy() {
    installHaproxy("2.4.22");

    StackRevision revision = shop.deploy(shop.spec("web", 1, Program.GOOD));

    assertThat(revision.getFailure().getMessage()).startsWith("service shop_web is unreachable: routes need HAProxy 2.6");
    assertThat(shop.starts()).isEmpty();
    assertThat(shop.deploy(worker("worker", 1)).getGood()).isTrue();
    installHaproxy("2.6.12");
    assertThat(shop.deploy(shop.spec("web", 1, Program.GOOD)).getGood()).isTrue();
  }

  @Test
  void routesNeedANodeWithTheirPorts() {
    report(machine -> machine.toBuilder()
        .setEngine(machine.getEngine().toBuilder().putLabels(NetworkLabels.PORTS_BUSY, "80/tcp")).build());

    assertThat(shop.deploy(shop.spec("web", 1, Program.GOOD)).getFailure().getMessage())
        .startsWith("service shop_web is unreachable: its routes need a proxy, and no node can publish port 80/tcp");
  }

  private void installHaproxy(String version) {
    report(new HaproxyInstallation(version, "ubuntu 22.04")::addTo);
  }

  private void report(UnaryOperator<NodeDescription> change) {
    shop.swarm.cluster.workers()
        .forEach(worker -> worker.machine().changeHardware(change.apply(worker.machine().describe().join())));
    shop.advance(30);
  }

  @Test
  void aNodeThatIsDownMayReturn() {
    shop.deploy(worker("worker", 1));
    shop.swarm.crash("w1", true);
    shop.advance(60);

    assertThat(shop.submit(shop.request(worker("worker", 2))).getRevision().hasFailure()).isFalse();
  }
}
