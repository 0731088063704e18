package io.swarmd.alerts;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.status.StatusRules;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Lists statuses. Unlike other reads it also answers without a leader, and then says so. */
final class StatusesService extends StatusesGrpc.StatusesImplBase {

  private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(3);

  private final ManagerContext manager;
  private final StatusBoard board;
  private final EventLoop loop;
  private final StoredPolicy policy = new StoredPolicy();

  StatusesService(ManagerContext manager, StatusBoard board) {
    this.manager = manager;
    this.board = board;
    this.loop = manager.environment().newLoop("status-calls");
  }

  @Override
  public void listStatuses(ListStatusesRequest request, StreamObserver<ListStatusesResponse> observer) {
    Calls.answer(observer, () -> {
      if (!request.getKind().isEmpty() && !StatusRules.KINDS.contains(request.getKind())) {
        throw Refusal.invalidArgument("kind must be one of " + String.join(", ", StatusRules.KINDS));
      }
      Optional<User> user = CallingUser.current();
      return isUpToDate().thenApplyAsync(upToDate -> list(request, user, upToDate), manager.workers());
    });
  }

  private CompletableFuture<Boolean> isUpToDate() {
    if (manager.managers().leaderlessSinceNanos().isPresent()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> reached = manager.store().readBarrier().handle((_, failure) -> failure == null);
    Timer timeout = loop.schedule(BARRIER_TIMEOUT, () -> reached.complete(false));
    return reached.whenComplete((_, _) -> timeout.cancel());
  }

  private ListStatusesResponse list(ListStatusesRequest request, Optional<User> user, boolean upToDate) {
    StoreView view = manager.store().view();
    boolean leads = upToDate && manager.store().leading().isPresent();
    Stream<ObjectStatus> statuses = board.list(view, policy.rightsOf(user, view),
        leads ? manager.managers().members() : List.of(), manager.environment().now()).stream();
    ListStatusesResponse.Builder response = ListStatusesResponse.newBuilder();
    if (!upToDate) {
      List<ObjectStatus> known = statuses.map(StatusesService::unconfirmed).toList();
      statuses = lostQuorum(view).findFirst()
          .map(quorum -> SwarmStatuses.withLostQuorum(quorum, known, view, manager.managers().members()))
          .orElseGet(known::stream);
      response.setIncomplete("no leader responds, so this is the last state that this manager knows");
    } else if (!leads) {
      response.setIncomplete("routes and managers are not checked: the leader did not respond");
    } else if (request.getWithForecast()) {
      response.setForecast(board.forecast(view, policy.rightsOf(user, view), manager.managers().members(), request.getStack(),
          manager.environment().now()));
    }
    return response.addAllStatuses(statuses.filter(status -> isSelected(status, request)).toList()).build();
  }

  private Stream<ObjectStatus> lostQuorum(StoreView view) {
    ManagerGroup group = manager.managers();
    return group.members().stream()
        .filter(member -> group.leaderlessSinceNanos().isPresent() && member.raftId() == group.ownRaftId())
        .map(self -> SwarmStatuses.withoutLeader(self.nodeId(), view, group.members()));
  }

  /** "OK" means checked. */
  private static ObjectStatus unconfirmed(ObjectStatus status) {
    return StatusRules.isProblem(status) ? status : status.toBuilder().setLevel(Level.UNKNOWN).build();
  }

  private static boolean isSelected(ObjectStatus status, ListStatusesRequest request) {
    return (request.getKind().isEmpty() || request.getKind().equals(status.getKind()))
        && (request.getStack().isEmpty() || request.getStack().equals(status.getStack()))
        && (!request.getProblemsOnly() || StatusRules.isProblem(status));
  }
}
