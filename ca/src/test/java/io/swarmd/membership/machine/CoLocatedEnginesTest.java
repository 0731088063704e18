package io.swarmd.membership.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import io.swarmd.store.control.ControlLoopRunner;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CoLocatedEnginesTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture fixture = StoreFixture.leading(environment);

  private static Node.Builder node(String id, String address, String hostname) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setAddr(address);
    node.getDescriptionBuilder().setHostname(hostname);
    return node;
  }

  private static Node manager(String id, String address, String hostname) {
    Node.Builder node = node(id, address, hostname).setRole(NodeRole.MANAGER);
    node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "hollow");
    return node.build();
  }

  private void lead() {
    ControlLoopRunner.start(environment, fixture.store(), new CoLocatedEngines(), environment.newLoop("machines"),
        fixture.term(), Metrics.NONE);
    settle();
  }

  private void settle() {
    environment.runFor(Duration.ofSeconds(3));
  }

  private String coLocatedNode(String id) {
    Node node = fixture.get(Table.NODE, id);
    return node.getSwarmdBeside() + (node.getManagerBeside() ? " manages" : "");
  }

  @Test
  void recordsEngineOnManagerMachine() {
    fixture.commit(manager("m1", "10.0.0.1", "one"), manager("m2", "10.0.0.2", "two"), node("e1", "10.0.0.1", "one").build());
    lead();
    assertThat(coLocatedNode("e1")).isEqualTo("m1 manages");
    assertThat(coLocatedNode("m1")).isEmpty();
    fixture.commit(node("e2", "10.0.0.2", "two").build(), node("e3", "10.0.0.2", "three").build());
    settle();
    assertThat(coLocatedNode("e2")).isEqualTo("m2 manages");
    assertThat(coLocatedNode("e3")).as("of another machine behind the same address").isEmpty();
  }

  @Test
  void recordIsRemovedWithManager() {
    fixture.commit(manager("m1", "10.0.0.1", "one"), node("e1", "10.0.0.1", "one").build());
    lead();
    fixture.commit(fixture.get(Table.NODE, "m1").toBuilder().setRole(NodeRole.WORKER).build());
    settle();
    assertThat(coLocatedNode("e1")).isEqualTo("m1");
    fixture.delete(Table.NODE, "m1");
    settle();
    assertThat(coLocatedNode("e1")).isEmpty();
  }

  /** Otherwise tasks for the machine's Engine would count as running on a hollow manager, or be rejected by that Engine. */
  @Test
  void managerIsDrainedWhenEngineJoins() {
    Node.Builder processes = node("m2", "10.0.0.2", "two").setRole(NodeRole.MANAGER);
    processes.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "process");
    fixture.commit(manager("m1", "10.0.0.1", "one"), processes.build());
    lead();
    assertThat(availability("m1")).isEqualTo(Availability.ACTIVE);
    fixture.commit(node("e1", "10.0.0.1", "one").build(), node("e2", "10.0.0.2", "two").build());
    settle();
    assertThat(availability("m1")).isEqualTo(Availability.DRAIN);
    assertThat(availability("e1")).isEqualTo(Availability.ACTIVE);
    assertThat(availability("m2")).as("runs tasks that no Engine could").isEqualTo(Availability.ACTIVE);
    Node.Builder wanted = fixture.get(Table.NODE, "m1").toBuilder();
    wanted.getSpecBuilder().setAvailability(Availability.ACTIVE);
    fixture.commit(wanted.build());
    settle();
    assertThat(availability("m1")).as("an operator may decide otherwise").isEqualTo(Availability.ACTIVE);
  }

  private Availability availability(String id) {
    return fixture.get(Table.NODE, id).getSpec().getAvailability();
  }

  /** Happens after an Engine has left and joined again. */
  @Test
  void ignoresPermanentlyDownNodes() {
    Node.Builder former = node("e0", "10.0.0.1", "one");
    former.getStatusBuilder().setState(NodeStatus.State.DOWN);
    fixture.commit(former.build(), manager("m1", "10.0.0.1", "one"));
    lead();
    assertThat(coLocatedNode("e0")).isEmpty();
    fixture.commit(node("e1", "10.0.0.1", "one").build());
    settle();
    assertThat(coLocatedNode("e1")).isEqualTo("m1 manages");
    assertThat(coLocatedNode("e0")).isEmpty();
    Node.Builder restarting = fixture.get(Table.NODE, "e1").toBuilder();
    restarting.getStatusBuilder().setState(NodeStatus.State.DOWN);
    fixture.commit(restarting.build());
    settle();
    assertThat(coLocatedNode("e1")).as("while it is down itself").isEqualTo("m1 manages");
  }

  @Test
  void severalOfAKindMayBeOnManyMachines() {
    fixture.commit(manager("m1", "10.0.0.1", "same"), node("e1", "10.0.0.1", "same").build(),
        node("e2", "10.0.0.1", "same").build());
    lead();
    assertThat(coLocatedNode("e1") + coLocatedNode("e2")).isEmpty();
  }
}
