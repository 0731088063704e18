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
import io.swarmd.identity.transport.Responses;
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

  static final int MAX_PER_SECOND = 10;

  private static final class RateWindow {
    private int written;
    private long suppressed;
  }

  private final Store store;
  private final EventLoop loop;
  /** Guarded by this. Only actions that had an event within the last second are here. */
  private final Map<Action, RateWindow> windows = new EnumMap<>(Action.class);

  public ReportService(Environment environment, Store store) {
    this.store = store;
    this.loop = environment.newLoop("audit-reports");
  }

  @Override
  public void reportEvent(AuditEvent event, StreamObserver<ReportEventResponse> response) {
    if (CallingUser.current().isPresent()) {
      response.onError(Refusal.of(Status.PERMISSION_DENIED, "users may not write the audit log"));
    } else if (event.getAction() == Action.CHANGE || event.getAction() == Action.UNRECOGNIZED || event.getCount() < 0) {
      response.onError(
          Refusal.invalidArgument("action: only rejections, logins, reads and connections to tasks can be reported"));
    } else {
      Responses.sendLater(response, report(event.toBuilder().setNodeId(Caller.current().nodeId()).build())
          .thenApply(_ -> ReportEventResponse.getDefaultInstance()), failure -> Failure.status(failure).asRuntimeException());
    }
  }

  CompletableFuture<Void> report(AuditEvent event) {
    return event.getAction() == Action.MANAGE || (AuditNote.isOn(store.view()) && admits(event))
        ? write(AuditReporter.shortened(event))
        : CompletableFuture.completedFuture(null);
  }

  private synchronized boolean admits(AuditEvent event) {
    RateWindow second = windows.computeIfAbsent(event.getAction(), action -> {
      loop.schedule(Duration.ofSeconds(1), () -> closeWindow(action));
      return new RateWindow();
    });
    if (event.getCount() == 0 && second.written < MAX_PER_SECOND) {
      second.written++;
      return true;
    }
    second.suppressed += Math.max(1, event.getCount());
    return false;
  }

  private synchronized void closeWindow(Action action) {
    long suppressed = windows.remove(action).suppressed;
    if (suppressed > 0) {
      write(AuditEvent.newBuilder().setAction(action).setCount(suppressed).build());
    }
  }

  private CompletableFuture<Void> write(AuditEvent event) {
    return store.update(tx -> {
      if (event.getAction() == Action.MANAGE || AuditNote.isOn(tx)) {
        AuditNote.write(tx, event);
      }
      return null;
    });
  }
}
