package io.swarmd.controlapi.forward;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.StatusesGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.identity.authorization.ForwardedIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.model.release.Release;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards calls that only the leader can answer to the leader, for all services, unary and streaming. On the leader itself they
 * continue locally. Without a leader calls wait until there is one, or until there has been none for ten ticks. Runs after the
 * role check, so that the caller is known. Thread-safe.
 *
 * <p>Source: identity sheet, section 7; control sheet, 1.7 and 1.11.
 */
public final class LeaderProxy implements ServerInterceptor {

  private final Port port;
  private final Store store;
  private final LeaderSearch search;
  private final LeaderChannels channels;
  private final PendingRelays relays;

  public LeaderProxy(
      Port port, Environment environment, Store store, ManagerGroup managers, LeaderChannels channels) {
    this.port = port;
    this.store = store;
    this.channels = channels;
    this.relays = new PendingRelays(managers);
    this.search = new LeaderSearch(port, environment, store, managers, channels);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!port.forwards(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    Optional<Target> leader = search.now();
    if (leader.isPresent()) {
      return proceed(leader.get(), call, headers, next);
    }
    LateListener<Q> late = new LateListener<>();
    Context context = Context.current();
    search.find(searchFor(call, late::cancelled,
        target -> context.run(() -> late.setDelegate(proceed(target, call, headers, next)))));
    return late;
  }

  private static LeaderSearch.PendingSearch searchFor(ServerCall<?, ?> call, BooleanSupplier cancelled, Consumer<Target> found) {
    return new LeaderSearch.PendingSearch(cancelled, found,
        asksForStatuses(call) ? _ -> found.accept(new Target.Here()) : status -> call.close(status, new Metadata()));
  }

  /** If no leader can list them, this manager does, as they are needed most then. */
  private static boolean asksForStatuses(ServerCall<?, ?> call) {
    return StatusesGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
  }

  private boolean lacksStatuses(Member leader) {
    return store.view().get(Table.NODE, leader.nodeId()).filter(node -> Release.FIFTH.isUnknownTo(node.getDescription()))
        .isPresent();
  }

  private <Q, R> ServerCall.Listener<Q> proceed(
      Target target, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return switch (target) {
      case Target.Here here -> next.startCall(call, headers);
      case Target.There there when asksForStatuses(call) && lacksStatuses(there.leader()) -> next.startCall(call, headers);
      case Target.There there -> OlderLeader.of(store, there.leader())
          .map(older -> older.guard(call, guarded -> forward(there.leader(), guarded, headers, next)))
          .orElseGet(() -> forward(there.leader(), call, headers, next));
    };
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
      call.close(hoppedBefore.getStatus(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    CallOptions options = CallOptions.DEFAULT.withDeadline(Context.current().getDeadline());
    if (method.getType() == MethodDescriptor.MethodType.UNARY) {
      return UnaryRelay.start(call, new UnaryRelay.CallFactory<>(member -> channels.to(member).newCall(method, options), sent,
          () -> next.startCall(call, headers)), search, relays, leader);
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

  /**
   * Forwards a unary call to the leader. If the leader cannot be reached, or another manager takes over and the old leader does
   * not answer, the call is repeated once with the new leader (identity sheet, section 7, 8); that may be this manager.
   */
  static final class UnaryRelay<Q, R> extends ServerCall.Listener<Q> {

    /**
     * How to start the call.
     *
     * @param open opens a call to a member
     * @param headers created again for each attempt
     * @param startHere starts the call on this manager
     */
    record CallFactory<Q, R>(Function<Member, ClientCall<Q, R>> open, Supplier<Metadata> headers,
        Supplier<ServerCall.Listener<Q>> startHere) {}

    /** How long to wait for the old leader after a change: it still answers earlier calls if it only handed over. */
    static final Duration LAST_ANSWER = Duration.ofSeconds(1);

    /** Without a quorum, no new leader ends the wait for a silent one. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private final ServerCall<Q, R> inbound;
    private final CallFactory<Q, R> factory;
    private final LeaderSearch search;
    private final PendingRelays relays;
    private final Member firstLeader;
    private final Context context = Context.current();
    private Q request;
    private boolean repeated;
    private volatile ClientCall<Q, R> outbound;
    private volatile ServerCall.Listener<Q> here;
    private volatile boolean cancelled;

    private UnaryRelay(ServerCall<Q, R> inbound, CallFactory<Q, R> factory, LeaderSearch search, PendingRelays relays,
        Member firstLeader) {
      this.inbound = inbound;
      this.factory = factory;
      this.search = search;
      this.relays = relays;
      this.firstLeader = firstLeader;
    }

    static <Q, R> UnaryRelay<Q, R> start(
        ServerCall<Q, R> inbound, CallFactory<Q, R> factory, LeaderSearch search, PendingRelays relays, Member leader) {
      inbound.request(2); // the second request detects callers that send more than one message
      return new UnaryRelay<>(inbound, factory, search, relays, leader);
    }

    @Override
    public void onMessage(Q message) {
      request = message;
    }

    @Override
    public void onHalfClose() {
      if (request == null) {
        inbound.close(Status.INTERNAL.withDescription("the call ended without a request"), new Metadata());
      } else {
        send(firstLeader);
      }
    }

    @Override
    public void onCancel() {
      cancelled = true;
      ClientCall<Q, R> open = outbound;
      if (open != null) {
        open.cancel("the caller has left", null);
      }
      notifyLocalListener(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
      notifyLocalListener(ServerCall.Listener::onComplete);
    }

    private void notifyLocalListener(Consumer<ServerCall.Listener<Q>> event) {
      ServerCall.Listener<Q> listener = here;
      if (listener != null) {
        event.accept(listener);
      }
    }

    private void send(Member leader) {
      ClientCall<Q, R> call = factory.open.apply(leader);
      outbound = call;
      Answer answer = new Answer(leader, call);
      call.start(answer, factory.headers.get());
      call.request(2);
      call.sendMessage(request);
      call.halfClose();
      relays.add(answer, leader);
      if (asksForStatuses(inbound)) {
        search.after(STATUS_TIMEOUT, answer::timeOut);
      }
      if (answer.closed) {
        relays.remove(answer);
      }
    }

    private void repeat(Member unreachable) {
      repeated = true;
      search.findAfter(unreachable, searchFor(inbound, () -> cancelled, target -> context.run(() -> sendTo(target))));
    }

    private void sendTo(Target target) {
      switch (target) {
        case Target.There there -> send(there.leader());
        case Target.Here own -> {
          here = factory.startHere.get();
          here.onReady();
          here.onMessage(request);
          here.onHalfClose();
        }
      }
    }

    /** Receives the leader's response. */
    private final class Answer extends ClientCall.Listener<R> implements PendingRelays.Relay {

      private final Member leader;
      private final ClientCall<Q, R> call;
      private Metadata headers = new Metadata();
      private R message;
      private volatile boolean givenUp;
      private volatile boolean timedOut;
      private volatile boolean closed;

      Answer(Member leader, ClientCall<Q, R> call) {
        this.leader = leader;
        this.call = call;
      }

      void timeOut() {
        if (!closed) {
          timedOut = true;
          call.cancel("the leader does not respond", null);
        }
      }

      @Override
      public void onLeaderChange() {
        search.after(LAST_ANSWER, () -> {
          if (!closed) {
            givenUp = true;
            call.cancel("another manager leads", null);
          }
        });
      }

      @Override
      public void onHeaders(Metadata received) {
        headers = received;
      }

      @Override
      public void onMessage(R received) {
        message = received;
      }

      @Override
      public void onClose(Status ended, Metadata trailers) {
        closed = true;
        relays.remove(this);
        if (timedOut && !ended.isOk() && !cancelled) {
          context.run(() -> sendTo(new Target.Here()));
          return;
        }
        Status status = givenUp && !ended.isOk() ? StreamRelay.OVERTAKEN : LostConnection.normalized(ended);
        if (status.getCode() == Status.Code.UNAVAILABLE && !repeated && !cancelled) {
          repeat(leader);
          return;
        }
        if (status.isOk()) {
          inbound.sendHeaders(headers);
          inbound.sendMessage(message);
        }
        inbound.close(status, trailers);
      }
    }
  }
}
