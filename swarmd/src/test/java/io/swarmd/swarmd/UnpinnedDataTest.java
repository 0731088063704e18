package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.StatusRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The status of data that Docker's clients have left without a home. */
class UnpinnedDataTest {

  private final StoreFixture store = StoreFixture.leading(new SimulatedEnvironment(1));
  private final Service.Builder db = Service.newBuilder().setId("db");

  @BeforeEach
  void databaseOnOneOfTwoNodes() {
    for (String name : List.of("m1", "w1")) {
      store.commit(Node.newBuilder().setId(name).setDescription(NodeDescription.newBuilder().setHostname(name)).build());
    }
    db.getSpecBuilder().getAnnotationsBuilder().setName("shop_db").putLabels(Stack.LABEL, "shop");
    db.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    ContainerSpec.Builder container = db.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("postgres");
    container.addMountsBuilder().setType(Mount.Type.VOLUME).setSource("shop_data").setTarget("/data");
    container.addMountsBuilder().setType(Mount.Type.BIND).setSource("/srv/wal").setTarget("/wal");
    container.addMountsBuilder().setType(Mount.Type.BIND).setSource("/etc/localtime").setTarget("/etc/localtime");
    runTask(1, "w1");
  }

  private void runTask(int slot, String nodeId) {
    store.commit(Task.newBuilder().setId("t" + slot).setServiceId("db").setSlot(slot).setNodeId(nodeId)
        .setDesiredState(TaskState.RUNNING).setStatus(TaskStatus.newBuilder().setState(TaskState.RUNNING)).build());
  }

  private List<ObjectStatus> notPinned() {
    store.commit(db.build());
    StoreView view = store.store().view();
    return new HomesFeature((_, _) -> new CompletableFuture<>()).statuses(view, view, Instant.EPOCH)
        .filter(status -> status.getState().equals("Not pinned")).toList();
  }

  @Test
  void isNamedWithItsCommandAndIsNoProblem() {
    assertThat(notPinned()).noneMatch(StatusRules::isProblem).extracting(ObjectStatus::getNextStep).containsExactly(
        "keep its tasks with it: swarmctl volume home shop:/srv/wal w1",
        "keep its tasks with it: swarmctl volume home shop_data w1");
  }

  @Test
  void isNotNamedOnceItHasAHomeOrHasOptedOut() {
    store.commit(Home.EXTENSION);
    store.commit(Home.undecided("shop_data").on(store.get(Table.NODE, "w1")).resource(Optional.empty()));
    db.getSpecBuilder().getAnnotationsBuilder().putLabels(VolumeNames.UNPINNED, "/wal");

    assertThat(notPinned()).isEmpty();
  }

  @Test
  void isNotNamedIfOnlyOneNodeCanRunItsService() {
    db.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1");

    assertThat(notPinned()).isEmpty();
  }

  @Test
  void isNotNamedIfEachNodeHasItsOwn() {
    runTask(2, "m1");

    assertThat(notPinned()).isEmpty();
  }
}
