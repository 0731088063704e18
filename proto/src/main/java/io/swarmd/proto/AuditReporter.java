package io.swarmd.proto;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditEvent.Action;
import io.swarmd.api.v1.AuditReportsGrpc;
import io.swarmd.api.v1.ReportEventResponse;
import io.swarmd.api.v1.User;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports rejections and logins to the audit log. It never blocks or throws, and any thread may call. Without a policy the
 * managers drop the reports.
 *
 * <p>A server reports only what it decides itself. Managers themselves audit every change, every gRPC call that ends with
 * {@code PERMISSION_DENIED}, and every connection into a task.
 */
@FunctionalInterface
public interface AuditReporter {

  AuditReporter NONE = event -> {};

  /** Texts of events are cut to this many characters. */
  int MAX_TEXT_LENGTH = 300;

  void report(AuditEvent event);

  /**
   * @param user {@link CallingUser#UNKNOWN} with the address, if nothing more is known
   * @param call such as {@code POST /containers/create}, without the query
   */
  default void rejected(User user, String call, String reason) {
    report(AuditEvent.newBuilder().setAction(Action.REFUSED).setUser(user).setCall(call).setDetail(reason).build());
  }

  /** @param call such as {@code swarmctl login} or {@code web page} */
  default void loggedIn(User user, String call) {
    report(AuditEvent.newBuilder().setAction(Action.LOGIN).setUser(user).setCall(call).build());
  }

  /** @param manager a channel to a control socket. Its calls must name no user: users may not write the audit log. */
  static AuditReporter to(Channel manager) {
    return new GrpcReporter(manager);
  }

  /** Returns the event within the limits of its size. */
  static AuditEvent shortened(AuditEvent event) {
    AuditEvent.Builder cut = AuditEvent.newBuilder().setActionValue(event.getActionValue()).setCall(truncate(event.getCall()))
        .setKind(truncate(event.getKind())).setName(truncate(event.getName())).setStack(truncate(event.getStack()))
        .setDetail(truncate(event.getDetail())).setCount(event.getCount()).setNodeId(truncate(event.getNodeId()));
    if (event.hasUser()) {
      User user = event.getUser();
      cut.setUser(User.newBuilder().setName(truncate(user.getName())).setWayValue(user.getWayValue())
          .setAddress(truncate(user.getAddress())));
    }
    return cut.build();
  }

  /** Returns the text within {@link #MAX_TEXT_LENGTH}. */
  static String truncate(String text) {
    return text.codePointCount(0, text.length()) <= MAX_TEXT_LENGTH ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_LENGTH - 3)) + "...";
  }

  /** Keeps a few calls in flight per action, and only counts further events. So a flood of rejections hides no login. */
  final class GrpcReporter implements AuditReporter {

    private static final int MAX_IN_FLIGHT = 16;
    private static final int TIMEOUT_SECONDS = 30;

    private static final class Lane {
      private int inFlight;
      private long counted;
    }

    private final Channel manager;
    private final Map<Action, Lane> lanes = new EnumMap<>(Action.class);

    private GrpcReporter(Channel manager) {
      this.manager = manager;
      for (Action action : Action.values()) {
        lanes.put(action, new Lane());
      }
    }

    @Override
    public void report(AuditEvent event) {
      Lane lane = lanes.get(event.getAction());
      synchronized (lane) {
        if (lane.inFlight == MAX_IN_FLIGHT) {
          lane.counted += Math.max(1, event.getCount());
          return;
        }
        lane.inFlight++;
      }
      send(lane, shortened(event));
    }

    private void send(Lane lane, AuditEvent event) {
      // The report must outlive the call that it is about.
      Context.ROOT.run(() -> AuditReportsGrpc.newStub(manager).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .reportEvent(event, new StreamObserver<>() {
            @Override
            public void onNext(ReportEventResponse response) {}

            @Override
            public void onError(Throwable failure) {
              synchronized (lane) {
                lane.inFlight--;
                lane.counted += Math.max(1, event.getCount()); // sent after the next report that arrives
              }
            }

            @Override
            public void onCompleted() {
              sendCount(lane, event);
            }
          }));
    }

    private void sendCount(Lane lane, AuditEvent sent) {
      long counted;
      synchronized (lane) {
        counted = lane.counted;
        lane.counted = 0;
        if (counted == 0) {
          lane.inFlight--;
          return;
        }
      }
      send(lane, AuditEvent.newBuilder().setActionValue(sent.getActionValue()).setCount(counted).build());
    }
  }
}
