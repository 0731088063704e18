package io.swarmd.controlapi.forward;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.identity.authorization.ForwardedIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.release.Additions;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Forwards calls that only the leader can answer to the leader, for all services, unary and streaming. On the leader itself they
 * continue locally. Without a leader calls wait until there is one, or until there has been none for ten ticks. Runs after the
 * role check, so that the caller is known. Thread-safe.
 *
 * <p>Source: identity sheet, section 7; control sheet, 1.4 and 1.7.
 */
public final class LeaderProxy implements ServerInterceptor {

  private final Port port;
  private final UpgradeGuard upgrades;
  private final LeaderSearch search;
  private final LeaderChannels channels;
  private final PendingRelays relays;

  public LeaderProxy(
      Port port, Environment environment, Store store, ManagerGroup managers, LeaderChannels channels) {
    this.port = port;
    this.channels = channels;
    this.relays = new PendingRelays(managers);
    this.search = new LeaderSearch(port, environment, store, managers, channels);
    this.upgrades = new UpgradeGuard(store, Additions.CURRENT, task -> search.after(Duration.ZERO, task));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean needsLeader = port.forwards(call.getMethodDescriptor().getServiceName());
    return upgrades.guard(call, needsLeader ? start(call, headers, next, 0) : next.startCall(call, headers));
  }

  /** @param attempts how often this manager has tried the call itself */
  private <Q, R> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, int attempts) {
    Optional<Target> leader = search.now();
    if (leader.isPresent()) {
      return proceed(leader.get(), call, headers, next, attempts);
    }
    LateListener<Q> late = new LateListener<>();
    Context context = Context.current();
    search.find(searchFor(call, late::cancelled,
        target -> context.run(() -> late.setDelegate(proceed(target, call, headers, next, attempts)))));
    return late;
  }

  static LeaderSearch.PendingSearch searchFor(ServerCall<?, ?> call, BooleanSupplier cancelled, Consumer<Target> found) {
    return new LeaderSearch.PendingSearch(cancelled, found,
        asksForStatuses(call) ? _ -> found.accept(new Target.Here()) : status -> call.close(status, new Metadata()));
  }

  /** If no leader can list them, this manager does, as they are needed most then. */
  static boolean asksForStatuses(ServerCall<?, ?> call) {
    return StatusesGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
  }

  private <Q, R> ServerCall.Listener<Q> proceed(
      Target target, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next, int attempts) {
    return switch (target) {
      case Target.Here _ when mayStartAgain(call, attempts) -> LocalAttempt.start(call, local -> next.startCall(local, headers),
          () -> start(call, headers, next, attempts + 1), search);
      case Target.Here here -> next.startCall(call, headers);
      case Target.There there -> forward(there.leader(), call, headers, next);
    };
  }

  /** At the remote port, the callers are nodes, which retry by themselves. */
  private boolean mayStartAgain(ServerCall<?, ?> call, int attempts) {
    return port == Port.CONTROL_SOCKET && call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY
        && attempts < UnaryRelay.MAX_REJECTIONS;
  }

  private <Q, R> ServerCall.Listener<Q> forward(
      Member leader, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    Caller caller = Caller.current();
    Supplier<Metadata> sent = () -> ForwardedIdentity.forward(caller, headers);
    Metadata firstSent;
    try {
      firstSent = sent.get();
    } catch (StatusRuntimeException hoppedBefore) {
      call.close(hoppedBefore.getStatus(), ReasonTrailer.of(ReasonCode.NOT_LEADER.name()));
      return new ServerCall.Listener<>() {};
    }
    CallOptions options = CallOptions.DEFAULT.withDeadline(Context.current().getDeadline());
    if (method.getType() == MethodDescriptor.MethodType.UNARY) {
      return UnaryRelay.start(call, new UnaryRelay.CallFactory<>(
          (member, delivery) -> channels.to(member).newCall(method, delivery.addTo(options)), sent,
          local -> next.startCall(local, headers)), search, relays, leader);
    }
    return StreamRelay.start(call, channels.to(leader).newCall(method, options), firstSent, relays, leader);
  }

  /**
   * Buffers the callbacks of a call until it is decided who answers it, and then passes them on. There are few, since no message
   * is requested from the caller before. Callbacks come one at a time, the decision from any thread.
   */
  private static final class LateListener<Q> extends ServerCall.Listener<Q> {

    private final Queue<Consumer<ServerCall.Listener<Q>>> missed = new ArrayDeque<>();
    private ServerCall.Listener<Q> listener;
    private boolean cancelled;

    /** Whether the caller has cancelled. */
    synchronized boolean cancelled() {
      return cancelled;
    }

    /**
     * Sets the final listener. Callbacks that arrive while the buffered ones are passed on are queued behind them. Called once.
     */
    void setDelegate(ServerCall.Listener<Q> chosen) {
      for (Optional<Consumer<ServerCall.Listener<Q>>> next = next(chosen); next.isPresent(); next = next(chosen)) {
        next.get().accept(chosen);
      }
    }

    private synchronized Optional<Consumer<ServerCall.Listener<Q>>> next(ServerCall.Listener<Q> chosen) {
      if (missed.isEmpty()) {
        listener = chosen;
      }
      return Optional.ofNullable(missed.poll());
    }

    private void pass(Consumer<ServerCall.Listener<Q>> event) {
      ServerCall.Listener<Q> chosen;
      synchronized (this) {
        chosen = listener;
        if (chosen == null) {
          missed.add(event);
          return;
        }
      }
      event.accept(chosen);
    }

    @Override
    public void onMessage(Q message) {
      pass(chosen -> chosen.onMessage(message));
    }

    @Override
    public void onHalfClose() {
      pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
      synchronized (this) {
        cancelled = true;
      }
      pass(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
      pass(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
      pass(ServerCall.Listener::onReady);
    }
  }
}
