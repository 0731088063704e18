package io.swarmd.swarmd.audit;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditEvent.Action;
import io.swarmd.api.v1.AuditReportsGrpc;
import io.swarmd.api.v1.ReportEventResponse;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.access.AuditNote;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Puts rejections, logins and connections into the replicated log, on the leader. Each action is limited to ten entries a second;
 * the rest is only counted (docs/reference/teams/audit.md, 8.3).
 */
public final class ReportService extends AuditReportsGrpc.AuditReportsImplBase {

  static final int PER_SECOND = 10;

  private static final class Second {
    private int written;
    private long counted;
  }

  private final Store store;
  private final EventLoop loop;
  /** Guarded by this. Only actions that had an event within the last second are here. */
  private final Map<Action, Second> seconds = new EnumMap<>(Action.class);

  public ReportService(Environment environment, Store store) {
    this.store = store;
    this.loop = environment.newLoop("audit-reports");
  }

  @Override
  public void reportEvent(AuditEvent event, StreamObserver<ReportEventResponse> answer) {
    if (CallingUser.current().isPresent()) {
      answer.onError(Refusal.of(Status.PERMISSION_DENIED, "users may not write the audit log"));
    } else if (event.getAction() == Action.CHANGE || event.getAction() == Action.UNRECOGNIZED || event.getCount() < 0) {
      answer.onError(Refusal.invalidArgument("action: only rejections, logins, reads and connections to tasks can be reported"));
    } else {
      report(event.toBuilder().setNodeId(Caller.current().nodeId()).build()).whenComplete((done, failure) -> {
        if (failure != null) {
          answer.onError(Failure.status(failure).asRuntimeException());
        } else {
          answer.onNext(ReportEventResponse.getDefaultInstance());
          answer.onCompleted();
        }
      });
    }
  }

  CompletableFuture<Void> report(AuditEvent event) {
    return AuditNote.isOn(store.view()) && admits(event) ? write(AuditReporter.shortened(event))
        : CompletableFuture.completedFuture(null);
  }

  private synchronized boolean admits(AuditEvent event) {
    Second second = seconds.computeIfAbsent(event.getAction(), action -> {
      loop.schedule(Duration.ofSeconds(1), () -> end(action));
      return new Second();
    });
    if (event.getCount() == 0 && second.written < PER_SECOND) {
      second.written++;
      return true;
    }
    second.counted += Math.max(1, event.getCount());
    return false;
  }

  private synchronized void end(Action action) {
    long counted = seconds.remove(action).counted;
    if (counted > 0) {
      write(AuditEvent.newBuilder().setAction(action).setCount(counted).build());
    }
  }

  private CompletableFuture<Void> write(AuditEvent event) {
    return store.update(tx -> {
      if (AuditNote.isOn(tx)) {
        AuditNote.write(tx, event);
      }
      return null;
    });
  }
}
