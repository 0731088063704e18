package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.Version;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.fixture.RandomRequests;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every call ends, even without a leader (control sheet, 1.7). */
class NoLeaderTest {

  private static final String TEXT = "The swarm does not have a leader. It's possible that too few managers are "
      + "online. Make sure more than half of the managers are online.";

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  @Test
  @Tag("identity-72")
  void waitingReadEndsWithinElevenTicks() {
    control.store.group().depose();
    control.managers.leaderless(control.environment.monotonicNanos());
    ListenableFuture<ListNodesResponse> waiting =
        control.begin(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()));

    control.environment.runFor(Duration.ofMillis(900));
    assertThat(waiting.isDone()).isFalse();
    control.environment.runFor(Duration.ofMillis(201));

    assertThatThrownBy(waiting::get).isInstanceOf(ExecutionException.class)
        .extracting(failure -> ((StatusRuntimeException) failure.getCause()).getStatus())
        .satisfies(status -> {
          assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
          assertThat(status.getDescription()).isEqualTo(TEXT);
        });
  }

  @Test
  @Tag("identity-72")
  void laterCallsFailImmediately() {
    control.store.group().depose();
    control.managers.leaderless(control.environment.monotonicNanos());
    control.environment.runFor(Duration.ofMillis(1101));

    control.refused(Status.Code.UNKNOWN, TEXT, stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()));
  }

  /** Other managers know the new leader before it has read its whole log, so an object that it does not find may exist. */
  @Test
  void unreadyLeaderDoesNotReportMissingObjects() {
    control.store.group().depose();
    control.environment.runDue();
    control.refused(Status.Code.UNKNOWN, "raft: failed to process the request: node lost leader status",
        stub -> stub.updateNode(UpdateNodeRequest.newBuilder().setNodeId("n1").setNodeVersion(Version.newBuilder())
            .setSpec(NodeSpec.getDefaultInstance()).build()));
  }

  /** Covers all methods that exist: changes are refused, reads wait for a leader. */
  @Test
  @Tag("identity-72")
  void everyMethodEndsWithinElevenTicks() {
    try (PopulatedManager manager = new PopulatedManager()) {
      RandomRequests requests = new RandomRequests(1, manager::objects);
      manager.store.group().depose();
      manager.managers.leaderless(manager.environment.monotonicNanos());
      Map<String, AtomicReference<Status>> ends = new HashMap<>();
      manager.methods().forEach(method -> requests.sound(method)
          .ifPresent(request -> ends.put(method.getBareMethodName(), manager.begin(method, request))));
      manager.environment.runFor(Duration.ofMillis(1101));

      assertThat(ends).hasSizeGreaterThan(35).allSatisfy((method, end) -> {
        assertThat(end.get()).isNotNull();
        assertThat(end.get().isOk()).isFalse();
        assertThat(end.get().getDescription()).startsWith(method.matches("(Get|List).*") ? TEXT : "");
      });
    }
  }

  /** Control sheet, 1.7. */
  @Test
  void errorNamesUnreachableManagersAndAdvice() {
    control.managers.put(new Member(1, "node1", "10.0.0.1:4242", false, true));
    control.managers.put(new Member(2, "node2", "10.0.0.2:4242", false, false));
    control.managers.put(new Member(3, "node3", "10.0.0.3:4242", false, false));
    control.store.group().depose();
    control.managers.leaderless(control.environment.monotonicNanos());
    control.environment.runFor(Duration.ofMillis(1101));

    control.refused(Status.Code.UNKNOWN, TEXT + " Of 3 managers 2 must answer, and these do not: 10.0.0.2:4242 (node node2), "
        + "10.0.0.3:4242 (node node3). Start them, or run 'swarmctl status' on those that run; "
        + "if they are permanently lost, stop a remaining manager and start it once "
        + "with --force-new-cluster (docs/operate/recovery.md).",
        stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()));
  }

  @Test
  void nextLeaderAnswersWaitingRead() throws Exception {
    control.store.group().depose();
    control.managers.leaderless(control.environment.monotonicNanos());
    ListenableFuture<ListNodesResponse> waiting =
        control.begin(stub -> stub.listNodes(ListNodesRequest.getDefaultInstance()));
    control.environment.runFor(Duration.ofMillis(500));

    control.store.group().elect(0);
    control.managers.led();
    control.environment.runFor(Duration.ofMillis(300));

    assertThat(waiting.isDone()).isTrue();
    assertThat(waiting.get().getNodesList()).isEmpty();
  }

  /** Another leader may have created the object meanwhile. */
  @Test
  void aLeaderThatIsCutOffDoesNotReportMissingObjects() {
    control.store.group().isolate(0);
    control.environment.runDue();
    control.refused(Status.Code.UNKNOWN, "raft: failed to process the request: node lost leader status",
        stub -> stub.updateNode(UpdateNodeRequest.newBuilder().setNodeId("n1").setNodeVersion(Version.newBuilder())
            .setSpec(NodeSpec.getDefaultInstance()).build()));
  }
}
