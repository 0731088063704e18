package io.swarmd.orchestrator.rollout;

import static io.swarmd.orchestrator.TestObjects.global;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.observed;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.state.StoreState;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which nodes are the canaries of a global service. */
class RolloutSlotsTest {

  private Service old;
  private Service tried;

  private void deploy(String canaries, Consumer<ServiceSpec.Builder> change) {
    Service.Builder labelled = global("s").toBuilder();
    labelled.getSpecBuilder().getAnnotationsBuilder().putLabels(RolloutPolicy.CANARY, canaries);
    old = labelled.build();
    ServiceSpec.Builder spec = withImage(old, "image:2").getSpec().toBuilder();
    change.accept(spec);
    tried = SpecChange.requested(old, spec.build(), Version.newBuilder().setIndex(7).build()).build();
  }

  private RolloutSlots slots(Message... objects) {
    return RolloutSlots.of(tried, RolloutPolicy.of(tried.getSpec()).orElseThrow(), StoreState.EMPTY.with(objects));
  }

  private static Node capableNode(String id) {
    Node.Builder node = node(id).toBuilder();
    node.getDescriptionBuilder().getPlatformBuilder().setOs("linux").setArchitecture("aarch64");
    node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "docker").putLabels("swarmd.engine.runtimes", "runc")
        .putLabels("swarmd.gpus", "1");
    return node.build();
  }

  private static Task rejected(Service version, String nodeId) {
    Task.Builder task = observed(running(version, "refused", 0, nodeId), TaskState.PENDING).toBuilder();
    task.getStatusBuilder().setErr("no suitable node");
    return task.build();
  }

  @Test
  void aNodeWithoutTheGpuIsNoCanary() {
    deploy("1", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.gpus", "1"));
    assertThat(slots(node("n1"), capableNode("n2")).trial().getCanaryNodesList()).containsExactly("n2");
    assertThat(slots(node("n1")).areUp()).as("no node fits, so nothing was tried").isFalse();
  }

  @Test
  void aNodeOfAnotherPlatformIsNoCanary() {
    deploy("100%", spec -> spec.getTaskBuilder().getPlacementBuilder().addPlatformsBuilder().setArchitecture("aarch64"));
    assertThat(slots(node("n1"), capableNode("n2"), running(tried, "new", 0, "n2")).areUp()).isTrue();
  }

  @Test
  void rejectingNodeComesLastAndIsNotAwaited() {
    deploy("1", spec -> { });
    assertThat(slots(node("n1"), node("n2"), rejected(old, "n1")).trial().getCanaryNodesList()).containsExactly("n2");

    deploy("100%", spec -> { });
    Task up = running(tried, "new", 0, "n2");
    assertThat(slots(node("n1"), node("n2"), rejected(tried, "n1"), up).areUp()).isTrue();
    Task ended = observed(running(old, "ended", 0, "n1"), TaskState.SHUTDOWN);
    assertThat(slots(node("n1"), node("n2"), rejected(tried, "n1"), ended, up).areUp()).as("it ran the old version").isFalse();
  }

  @Test
  void aPausedNodeIsNotWaitedFor() {
    Node paused = node("n1", State.READY, Availability.PAUSE);
    deploy("100%", spec -> { });
    assertThat(slots(paused, node("n2"), running(tried, "new", 0, "n2")).areUp()).isTrue();
    assertThat(slots(paused).areUp()).as("nothing was tried").isFalse();
  }

  @Test
  void aPausedCanaryStaysOneOnlyIfItHasLeftTheOldVersion() {
    Node paused = node("n1", State.READY, Availability.PAUSE);
    deploy("1", spec -> { });
    tried = tried.toBuilder().setRollout(tried.getRollout().toBuilder().setTrial(slots(node("n1"), node("n2")).trial())).build();

    assertThat(slots(paused, node("n2"), running(tried, "new", 0, "n1")).trial().getCanaryNodesList()).containsExactly("n1");
    assertThat(slots(paused, node("n2"), running(old, "old", 0, "n1")).trial().getCanaryNodesList()).containsExactly("n2");
  }
}
