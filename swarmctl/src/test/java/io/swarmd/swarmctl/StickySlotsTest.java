package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.DrainNodesResponse;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.PlanDrainRequest;
import io.swarmd.api.v1.PlanDrainResponse;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.SetHomeResponse;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.api.v1.VolumeUser;
import io.swarmd.model.data.DrainPlan;
import io.swarmd.model.data.Sticky;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The CLI output for sticky slots (docs/reference/control/swarmctl.md, 18.1 and 18.2). */
class StickySlotsTest {

  private static final String WAITS = "waits for a, which has its data: it is down";
  private static final SetHomeRequest SLOT = SetHomeRequest.newBuilder().setServiceId("db-id").setSlot(1).build();

  private final LocalVolume.Builder home = LocalVolume.newBuilder().setName("db.1@data").setHasHome(true).setNodeId("a-id")
      .setNodeName("a").addUsers(VolumeUser.newBuilder().setServiceId("db-id").setServiceName("db").addSlots(1));
  private final Queue<Runnable> beforeLists = new ArrayDeque<>();
  private final List<SetHomeRequest> changes = new ArrayList<>();
  private final CommandLineFixture line = new CommandLineFixture(new Lists(), new Changes());

  private final class Lists extends LocalVolumesGrpc.LocalVolumesImplBase {

    @Override
    public void listLocalVolumes(ListLocalVolumesRequest request, StreamObserver<ListLocalVolumesResponse> observer) {
      Optional.ofNullable(beforeLists.poll()).ifPresent(Runnable::run);
      line.control.answer(observer, ListLocalVolumesResponse.newBuilder().addVolumes(home).build());
    }

    @Override
    public void planDrain(PlanDrainRequest request, StreamObserver<PlanDrainResponse> observer) {
      Sticky mode = Sticky.of(line.control.services.getFirst().getSpec());
      line.control.answer(observer,
          new DrainPlan(line.control.nodes.getFirst(), List.of(home.build()), _ -> mode).evacuation(false));
    }
  }

  private final class Changes extends VolumeHomesGrpc.VolumeHomesImplBase {

    @Override
    public void setHome(SetHomeRequest request, StreamObserver<SetHomeResponse> observer) {
      changes.add(request);
      line.control.answer(observer, SetHomeResponse.getDefaultInstance());
    }

    @Override
    public void drainNodes(DrainNodesRequest request, StreamObserver<DrainNodesResponse> observer) {
      Node.Builder node = line.control.nodes.getFirst().toBuilder();
      node.getSpecBuilder().setAvailability(Availability.DRAIN);
      line.control.nodes.set(0, node.build());
      line.control.answer(observer, DrainNodesResponse.getDefaultInstance());
    }
  }

  @AfterEach
  void close() {
    line.close();
  }

  private void swarm(String label) {
    for (String name : List.of("a", "b")) {
      Node.Builder node = Node.newBuilder().setId(name + "-id");
      node.getDescriptionBuilder().setHostname(name);
      line.control.nodes.add(node.build());
    }
    Service.Builder service = Service.newBuilder().setId("db-id");
    service.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, label);
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    line.control.services.add(service.build());
    state(LocalVolume.Use.IN_USE, "in use");
  }

  private void state(LocalVolume.Use use, String text) {
    home.setUse(use).setMoving(use == LocalVolume.Use.MOVING).setState(text);
  }

  @Test
  void slotIsGivenToTheMachineThatJoinedAgain() {
    swarm("true");
    state(LocalVolume.Use.WAITING, WAITS);
    Node.Builder old = line.control.nodes.removeFirst().toBuilder();
    line.control.nodes.add(old.clone().setId("again-id").build());
    old.getStatusBuilder().setState(NodeStatus.State.DOWN);
    line.control.nodes.add(old.build());

    assertThat(line.shows("service", "home", "-f", "db.1", "a")).isEqualTo("db.1 is now pinned to a\n");
    assertThat(changes).containsExactly(SLOT.toBuilder().setNodeId("again-id").build());
  }

  @Test
  void onlySlotsWithoutTaskOnTheirNodeAreForgotten() {
    swarm("true");
    assertThat(line.shows("service", "status", "db")).containsPattern("db.1 +a +in use");
    assertThat(line.run("service", "forget", "-f", "db.1")).isNotZero();
    assertThat(line.err).contains("db.1 has a task on a");

    state(LocalVolume.Use.WAITING, WAITS);
    assertThat(line.shows("service", "status", "db")).contains(WAITS);
    assertThat(line.run("service", "forget", "db.1")).isNotZero();
    assertThat(line.err).contains("Its data stays on a. Continue?", "nothing was forgotten");
    assertThat(line.run("service", "forget", "-f", "db.2")).isNotZero();
    assertThat(line.run("service", "forget", "-f", "db")).isNotZero();
    assertThat(changes).isEmpty();

    assertThat(line.shows("service", "forget", "-f", "db.1")).isEqualTo("db.1 is forgotten; its data stays on a\n");
    assertThat(changes).containsExactly(SLOT);
  }

  @Test
  void drainReportsWaitingSlots() {
    swarm("true");
    assertThat(line.shows("node", "drain", "a")).isEqualTo("db.1 waits for a, which has its data\n");
  }

  @Test
  void drainFollowsMoves() {
    swarm("move");
    beforeLists.add(() -> state(LocalVolume.Use.MOVING, "moves to b: 3 MB"));
    beforeLists.add(() -> home.setNodeId("b-id").setNodeName("b"));

    assertThat(line.shows("node", "drain", "a")).isEqualTo("""
        volume data of db.1 moves to b: 3 MB
        volume data of db.1 is on b now
        """);
  }

  @Test
  void drainFailsWhenDataCannotMove() {
    swarm("move");
    state(LocalVolume.Use.WAITING, "the data needs another node");
    assertThat(line.run("node", "drain", "a")).isNotZero();
    assertThat(line.err).contains("still has volume data of db.1 (the data needs another node)");
  }
}
