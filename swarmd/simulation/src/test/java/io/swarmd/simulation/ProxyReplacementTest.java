package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.OutdatedCode;
import io.swarmd.controlapi.status.NodeStatuses;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.status.StatusClock;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader replaces proxies that their nodes report as outdated. */
class ProxyReplacementTest {

  private final RoutedCluster swarm = new RoutedCluster(1);
  private final SimulatedWorker worker = swarm.cluster.workers().getFirst();

  @BeforeEach
  void serveARoute() {
    swarm.deploy();
    swarm.advance(Duration.ofMinutes(5));
  }

  private Service service() {
    return RouteTable.proxy(swarm.view()).orElseThrow();
  }

  private List<String> openProxies() {
    return swarm.view().all(Table.TASK).stream().filter(RouteProxy::isOpen).map(Task::getId).toList();
  }

  private void reportOutdated(List<String> taskIds) {
    NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
    worker.changeHardware(machine.setOutdated(OutdatedCode.newBuilder().addAllProxyTaskIds(taskIds)).build());
  }

  private void advanceWhileServing(Duration span) {
    for (long step = 0; step < span.toMillis(); step += 100) {
      swarm.advance(Duration.ofMillis(100));
      assertThat(openProxies()).isNotEmpty();
    }
  }

  private ObjectStatus setAvailability(NodeSpec.Availability availability) {
    Node node = swarm.view().all(Table.NODE).stream().filter(one -> one.getDescription().hasOutdated()).findFirst().orElseThrow();
    swarm.control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(node.getId()).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(availability)).build(), swarm.answers.then(_ -> { }));
    swarm.advance(Duration.ofSeconds(1));
    return NodeStatuses.of(swarm.view().get(Table.NODE, node.getId()).orElseThrow(), new StatusClock(swarm.environment.now()));
  }

  @Test
  void eachReportCausesOneReplacementWithoutAGap() {
    for (int round = 1; round <= 2; round++) {
      List<String> old = openProxies();
      reportOutdated(old);
      advanceWhileServing(Duration.ofMinutes(3));

      assertThat(openProxies()).hasSize(1).doesNotContainAnyElementsOf(old);
      assertThat(service().getSpec().getTask().getForceUpdate()).isEqualTo(round);
    }
  }

  @Test
  void reportOfAnotherTaskChangesNothing() {
    Service before = service();
    reportOutdated(List.of("gone"));
    advanceWhileServing(Duration.ofMinutes(2));
    assertThat(service()).isEqualTo(before);
  }

  @Test
  void pausedNodeKeepsItsProxyAndSaysSo() {
    reportOutdated(List.of());
    swarm.advance(Duration.ofMinutes(1));
    setAvailability(NodeSpec.Availability.PAUSE);
    List<String> old = openProxies();
    reportOutdated(old);
    advanceWhileServing(Duration.ofMinutes(10));

    assertThat(openProxies()).isEqualTo(old);
    assertThat(service().getSpec().getTask().getForceUpdate()).isOne();
    assertThat(setAvailability(NodeSpec.Availability.PAUSE).getReason()).endsWith("still in use by haproxy");

    assertThat(setAvailability(NodeSpec.Availability.ACTIVE).getLevel()).isEqualTo(ObjectStatus.Level.OK);
    advanceWhileServing(Duration.ofMinutes(2));
    assertThat(openProxies()).doesNotContainAnyElementsOf(old);
  }
}
