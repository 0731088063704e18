package io.swarmd.identity.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.NodeCAGrpc;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the thread on which a server starts a call. Fast, non-blocking services run on the thread that reads the request, which
 * saves several thread switches per call; all others run on their own threads.
 */
final class CallThreads implements ServerCallExecutorSupplier {

  private static final int IDLE_SECONDS = 5;
  private static final Executor BLOCKING_EXECUTOR = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS,
      new SynchronousQueue<>(), new DefaultThreadFactory("calls", true));
  private static final Set<String> NON_BLOCKING = Set.of(CAGrpc.SERVICE_NAME, ControlGrpc.SERVICE_NAME,
      DispatcherGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME, NodeCAGrpc.SERVICE_NAME);
  /** Generates keys and calls external CAs. */
  private static final String SLOW = ControlGrpc.getUpdateClusterMethod().getFullMethodName();

  private CallThreads() {}

  static void choose(ServerBuilder<?> server) {
    server.directExecutor().callExecutor(new CallThreads()).intercept(new SingleWriteResponses(NettyThreads.transport()));
  }

  /** For gRPC, null means the thread that reads. */
  @Override
  public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    var method = call.getMethodDescriptor();
    return NON_BLOCKING.contains(method.getServiceName()) && !method.getFullMethodName().equals(SLOW) ? null : BLOCKING_EXECUTOR;
  }

  /**
   * Sends a single-message response on the connection's thread, in one write. From another thread, the message and the end of the
   * call would each wake that thread, be encrypted and written separately, and each wake the client.
   */
  static final class SingleWriteResponses implements ServerInterceptor {

    private final Iterable<EventExecutor> threads;

    /** @param threads the threads that serve connections */
    SingleWriteResponses(Iterable<EventExecutor> threads) {
      this.threads = threads;
    }

    /** Does not change calls that start on another thread than that of their connection. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
        for (EventExecutor thread : threads) {
          if (thread.inEventLoop()) {
            return next.startCall(new BufferedCall<>(call, thread), headers);
          }
        }
      }
      return next.startCall(call, headers);
    }

    /** Holds headers and message back until the call ends. Its methods are called one at a time, as gRPC requires. */
    private static final class BufferedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

      private final EventExecutor thread;
      private Metadata headers;
      private A message;

      BufferedCall(ServerCall<Q, A> call, EventExecutor thread) {
        super(call);
        this.thread = thread;
      }

      @Override
      public void sendHeaders(Metadata first) {
        headers = first;
      }

      @Override
      public void sendMessage(A response) {
        message = response;
      }

      @Override
      public void close(Status status, Metadata trailers) {
        if (thread.inEventLoop()) {
          end(status, trailers);
        } else {
          thread.execute(() -> end(status, trailers));
        }
      }

      private void end(Status status, Metadata trailers) {
        if (headers != null) {
          super.sendHeaders(headers);
        }
        if (message != null) {
          super.sendMessage(message);
        }
        super.close(status, trailers);
      }
    }
  }
}
