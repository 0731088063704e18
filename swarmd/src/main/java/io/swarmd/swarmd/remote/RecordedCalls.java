package io.swarmd.swarmd.remote;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.swarmd.model.stack.DeployRequests;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** Makes unary calls concurrently, and collects their responses. For one thread. */
final class RecordedCalls {

  private final Channel channel;
  private final Map<String, Future<? extends MessageLite>> calls = new HashMap<>();

  RecordedCalls(Channel channel) {
    this.channel = channel;
  }

  /** Equal requests share one call. The supplier waits, and throws {@link UncheckedExecutionException} if the call failed. */
  @SuppressWarnings("unchecked") // the key includes the method
  <Q extends MessageLite, A extends MessageLite> Supplier<A> start(MethodDescriptor<Q, A> method, Q request) {
    Future<?> call = calls.computeIfAbsent(DeployRequests.key(method.getFullMethodName(), request), _ -> send(method, request));
    return () -> (A) Futures.getUnchecked(call);
  }

  <Q, A> A callUnrecorded(MethodDescriptor<Q, A> method, Q request) {
    return Futures.getUnchecked(send(method, request));
  }

  <Q extends MessageLite, A extends MessageLite> void add(MethodDescriptor<Q, A> method, Q request, A response) {
    calls.put(DeployRequests.key(method.getFullMethodName(), request), Futures.immediateFuture(response));
  }

  private <Q, A> Future<A> send(MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.futureUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE)), request);
  }

  /** Waits for all calls. */
  Map<String, ByteString> responses() {
    Map<String, ByteString> responses = new HashMap<>();
    calls.forEach((key, call) -> {
      try {
        responses.put(key, Futures.getUnchecked(call).toByteString());
      } catch (UncheckedExecutionException _) {
        // The client makes this call itself, and gets the error.
      }
    });
    return responses;
  }
}
