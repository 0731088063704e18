package io.swarmd.dispatcher.service;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.AssignmentsRequest;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HeartbeatRequest;
import io.swarmd.api.HeartbeatResponse;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.api.TasksMessage;
import io.swarmd.api.TasksRequest;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusResponse;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.UpdateVolumeStatusResponse;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.identity.Caller;
import io.swarmd.identity.transport.Responses;
import io.swarmd.model.time.WireTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The Dispatcher service of a manager. It exists once and forwards each call to the dispatcher of the current leadership term, or
 * refuses it if there is none. The node is the {@link Caller} in the context, which was authorised before.
 */
public final class DispatcherService extends DispatcherGrpc.DispatcherImplBase {

  private final Supplier<Optional<Dispatcher>> leading;
  private final Supplier<CompletableFuture<Dispatcher>> soon;
  private final Supplier<Optional<String>> ownAddress;
  private final Executor encoding;

  /**
   * @param leading returns the dispatcher of the current leadership term
   * @param ownAddress host:port of this manager, which is also the address of its own node, because that calls without the
   *     network
   * @param encoding encodes and sends stream messages, in order for each stream
   */
  public DispatcherService(
      Supplier<Optional<Dispatcher>> leading, Supplier<Optional<String>> ownAddress, Executor encoding) {
    this(leading, () -> leading.get().map(CompletableFuture::completedFuture)
        .orElseGet(() -> CompletableFuture.failedFuture(new Refusal(Refusal.Reason.STOPPED))), ownAddress, encoding);
  }

  /**
   * Creates a service in which sessions wait for the dispatcher of a new leader. If they were refused, nodes would pause before
   * the next attempt.
   */
  public DispatcherService(CurrentDispatcher present, Supplier<Optional<String>> ownAddress, Executor encoding) {
    this(present::current, present::whenStarted, ownAddress, encoding);
  }

  private DispatcherService(Supplier<Optional<Dispatcher>> leading, Supplier<CompletableFuture<Dispatcher>> soon,
      Supplier<Optional<String>> ownAddress, Executor encoding) {
    this.leading = leading;
    this.soon = soon;
    this.ownAddress = ownAddress;
    this.encoding = encoding;
  }

  @Override
  public void session(SessionRequest request, StreamObserver<SessionMessage> answers) {
    Caller caller = Caller.current();
    GrpcOutlet.open(answers, encoding, outlet -> DeferredStream.open(soon.get(), outlet,
        dispatcher -> dispatcher.openSession(caller.nodeId(), addressOf(caller), request, outlet)));
  }

  @Override
  public void assignments(AssignmentsRequest request, StreamObserver<AssignmentsMessage> answers) {
    String nodeId = Caller.current().nodeId();
    stream(answers, (dispatcher, outlet) -> dispatcher.openAssignments(nodeId, request.getSessionId(), outlet));
  }

  @Override
  public void tasks(TasksRequest request, StreamObserver<TasksMessage> answers) {
    String nodeId = Caller.current().nodeId();
    stream(answers, (dispatcher, outlet) -> dispatcher.openTasks(nodeId, request.getSessionId(), outlet));
  }

  @Override
  public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answer) {
    try {
      java.time.Duration period = dispatcher().heartbeat(Caller.current().nodeId(), request);
      Responses.send(answer, HeartbeatResponse.newBuilder().setPeriod(WireTime.span(period)).build());
    } catch (Refusal refused) {
      answer.onError(Refusals.status(refused));
    }
  }

  @Override
  public void updateTaskStatus(UpdateTaskStatusRequest request, StreamObserver<UpdateTaskStatusResponse> answer) {
    unary(answer, UpdateTaskStatusResponse.getDefaultInstance(),
        dispatcher -> dispatcher.updateTaskStatus(Caller.current().nodeId(), request));
  }

  @Override
  public void updateVolumeStatus(
      UpdateVolumeStatusRequest request, StreamObserver<UpdateVolumeStatusResponse> answer) {
    unary(answer, UpdateVolumeStatusResponse.getDefaultInstance(),
        dispatcher -> dispatcher.updateVolumeStatus(Caller.current().nodeId(), request));
  }

  /** A dispatcher call without a result. */
  private interface Report {
    CompletableFuture<Void> to(Dispatcher dispatcher);
  }

  private <T> void unary(StreamObserver<T> answer, T done, Report report) {
    try {
      Responses.sendLater(answer, report.to(dispatcher()).thenApply(_ -> done), Refusals::status);
    } catch (Refusal refused) {
      answer.onError(Refusals.status(refused));
    }
  }

  private <T> void stream(StreamObserver<T> answers, BiFunction<Dispatcher, Outlet<T>, OpenStream> opening) {
    try {
      Dispatcher dispatcher = dispatcher();
      GrpcOutlet.open(answers, encoding, outlet -> opening.apply(dispatcher, outlet));
    } catch (Refusal refused) {
      answers.onError(Refusals.status(refused));
    }
  }

  private Dispatcher dispatcher() {
    return leading.get().orElseThrow(() -> new Refusal(Refusal.Reason.STOPPED));
  }

  /** The address from which the node called. A manager's own node calls without the network and gets the manager's address. */
  private Optional<String> addressOf(Caller caller) {
    return caller.remoteAddress().isEmpty()
        ? ownAddress.get().flatMap(PeerAddress::ip)
        : PeerAddress.ip(caller.remoteAddress());
  }

  /** Opens a stream as soon as there is a dispatcher, unless the call was cancelled before. */
  private static final class DeferredStream implements OpenStream {

    private OpenStream opened;
    private boolean cancelled;

    private DeferredStream() {}

    static OpenStream open(
        CompletableFuture<Dispatcher> dispatcher, Outlet<?> outlet, Function<Dispatcher, OpenStream> opening) {
      DeferredStream stream = new DeferredStream();
      dispatcher.whenComplete((present, none) -> {
        if (none == null) {
          stream.open(present, opening);
        } else {
          outlet.fail(new Refusal(Refusal.Reason.STOPPED));
        }
      });
      return stream;
    }

    private synchronized void open(Dispatcher dispatcher, Function<Dispatcher, OpenStream> opening) {
      if (!cancelled) {
        opened = opening.apply(dispatcher);
      }
    }

    /** Has no effect before the stream is open, because the dispatcher then checks the transport itself. */
    @Override
    public synchronized void ready() {
      if (opened != null) {
        opened.ready();
      }
    }

    @Override
    public synchronized void cancel() {
      cancelled = true;
      if (opened != null) {
        opened.cancel();
      }
    }
  }

  /** The IP address in host:port. */
  static final class PeerAddress {

    private static final Pattern IPV4 = Pattern.compile("(\\d{1,3}\\.){3}\\d{1,3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*(%\\w+)?");

    private PeerAddress() {}

    /** Empty if the host is a name or missing. */
    static Optional<String> ip(String hostAndPort) {
      int colon = hostAndPort.lastIndexOf(':');
      String host = colon < 0 ? hostAndPort : hostAndPort.substring(0, colon);
      if (host.startsWith("[") && host.endsWith("]")) {
        return Optional.of(host.substring(1, host.length() - 1)).filter(inner -> IPV6.matcher(inner).matches());
      }
      return Optional.of(host).filter(plain -> IPV4.matcher(plain).matches());
    }
  }
}
