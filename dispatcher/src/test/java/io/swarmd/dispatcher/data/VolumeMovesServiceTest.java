package io.swarmd.dispatcher.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeMovesServiceTest {

  private static final SlotVolume VOLUME = SlotVolume.newBuilder().setName("data-2").setServiceId("service").setSlot(2).build();
  private static final String HOME = SlotHome.id("service", 2);

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);

  private static Node node(String id, NodeStatus.State state) {
    Node.Builder node = Node.newBuilder().setId(id).setStatus(NodeStatus.newBuilder().setState(state));
    node.getDescriptionBuilder().setHostname("host-" + id).getEngineBuilder()
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    return node.build();
  }

  private static Task.Builder task() {
    Task.Builder task = Task.newBuilder().setId("task").setServiceId("service").setSlot(2).setNodeId("new")
        .setCopyFromNodeId("old").setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.PREPARING);
    task.getServiceAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, "move");
    task.getSpecBuilder().getContainerBuilder()
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data-{{.Task.Slot}}").setTarget("/data"))
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget("/var/lib/x/"))
        .addMounts(Mount.newBuilder().setType(Mount.Type.BIND).setSource("/etc").setTarget("/host"));
    return task;
  }

  private SlotVolume requested(Task.Builder task, int mount) {
    return VolumeMovesService.callFor(task.build(), mount, store.store().view()).getVolume();
  }

  private boolean isOld(SlotVolume copy, String node) {
    return VolumeMovesService.isStoredElsewhere(copy, node, store.store().view());
  }

  private void setHome(String nodeId) {
    store.commit(new SlotHome("service", 2, nodeId, nodeId).resource(store.store().view().get(Table.RESOURCE, HOME)));
  }

  /** The copy that the node "old" keeps when it has sent its volume. */
  private SlotVolume sent() {
    store.commit(node("old", NodeStatus.State.READY), node("new", NodeStatus.State.READY), SlotHome.EXTENSION);
    setHome("old");
    return requested(task(), 0);
  }

  @Test
  void oldCopyIsRemovedOnlyWhileHomeHasSameData() {
    Node.Builder other = Node.newBuilder().setId("other");
    other.getStatusBuilder().setState(NodeStatus.State.READY);
    Home home = Home.undecided("data").on(other.build());
    Resource stored = home.resource(Optional.empty());
    SlotVolume copy = SlotVolume.newBuilder().setName("data").setDataId(Home.dataId(stored)).build();
    StoreState state = StoreState.of(other.build(), Home.EXTENSION, stored);
    Task.Builder user = Task.newBuilder().setId("user").setServiceId("any").setNodeId("here");
    user.getSpecBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data");

    assertThat(VolumeMovesService.isStoredElsewhere(copy, "here", state)).isTrue();
    assertThat(VolumeMovesService.isStoredElsewhere(copy, "other", state)).isFalse();
    assertThat(VolumeMovesService.isStoredElsewhere(copy, "here", state.with(user.build()))).isFalse();
    assertThat(VolumeMovesService.isStoredElsewhere(copy, "here",
        state.with(home.forgotten(stored).on(other.build()).resource(Optional.of(stored))))).isFalse();
  }

  @Test
  void nodeGetsOnlyTheVolumesOfATaskThatWaitsForThem() {
    store.commit(node("lost", NodeStatus.State.DOWN));
    assertThat(sent().toBuilder().clearDataId().build()).isEqualTo(VOLUME);
    assertThat(requested(task(), 1).getName()).isEqualTo("db.2.var-lib-x.47593b0f");
    for (int mount : new int[] {2, 3, -1}) {
      assertThatThrownBy(() -> requested(task(), mount)).hasMessageContaining("is not a movable volume");
    }
    assertThat(requested(task().setDesiredState(TaskState.COMPLETE).setJobIteration(Version.getDefaultInstance()), 0).getName())
        .as("for a job").isEqualTo(VOLUME.getName());
    assertThatThrownBy(() -> requested(task().clearCopyFromNodeId(), 0)).hasMessageContaining("waits for no copy");
    assertThatThrownBy(() -> requested(task().setDesiredState(TaskState.SHUTDOWN), 0)).hasMessageContaining("waits for no copy");
    assertThatThrownBy(() -> requested(task().setCopyFromNodeId("lost"), 0))
        .hasMessageContaining("host-lost, which has it, is down");
  }

  @Test
  void onlyStickyTasksGetNamesForTheirVolumes() {
    Task.Builder plain = task();
    plain.getServiceAnnotationsBuilder().clearLabels();
    Task unnamed = plain.build();
    assertThat(SlotVolumes.named(unnamed)).isSameAs(unnamed);
    assertThat(SlotVolumes.named(task().setId("next").setNodeId("other").build()).getSpec())
        .isEqualTo(SlotVolumes.named(task().build()).getSpec())
        .isNotEqualTo(SlotVolumes.named(task().setServiceId("of-the-same-name").build()).getSpec());
  }

  @Test
  void copyIsOldOnlyWhileAnotherNodeIsUpWithTheData() {
    assertThat(isOld(VOLUME, "new")).as("no node is stored").isFalse();

    SlotVolume copy = sent();
    assertThat(isOld(copy, "new")).isTrue();
    assertThat(isOld(copy, "old")).isFalse();

    store.commit(task().build());
    assertThat(isOld(copy, "new")).as("its copy is about to count").isFalse();
    assertThat(isOld(copy, "third")).isTrue();

    store.commit(node("old", NodeStatus.State.DOWN));
    assertThat(isOld(copy, "third")).isFalse();
  }

  @Test
  void copyFromBeforeTheSlotWasForgottenIsNeverOld() {
    SlotVolume copy = sent();
    setHome("new");
    assertThat(isOld(copy, "old")).isTrue();

    store.commit(node("third", NodeStatus.State.READY));
    setHome("");
    setHome("third");
    assertThat(isOld(copy, "old")).as("the slot began anew").isFalse();

    SlotVolume later = requested(task().setCopyFromNodeId("third"), 0);
    setHome("new");
    assertThat(isOld(copy, "old")).as("other data has moved").isFalse();
    assertThat(isOld(later, "third")).isTrue();
  }

  @Test
  void copyFromBeforeTheLabelWasRemovedIsNeverOld() {
    SlotVolume copy = sent();
    store.delete(Table.RESOURCE, HOME);
    environment.runFor(Duration.ofSeconds(1));
    setHome("new");
    assertThat(isOld(copy, "old")).isFalse();
  }

  @Test
  void nothingIsSentOnceTheSlotIsForgotten() {
    sent();
    setHome("");
    setHome("new");
    assertThatThrownBy(() -> requested(task(), 0)).hasMessageContaining("waits for no copy");
  }
}
