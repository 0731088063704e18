package io.swarmd.swarmctl.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.model.stack.DeployRequests;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Answers calls with the responses that a manager has sent in advance for exactly these requests. Any other unary call may change
 * something, so it discards them all. Thread-safe.
 */
public final class PreparedResponses implements ClientInterceptor {

  /** A build may take minutes, in which others change the cluster. */
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  private final LongSupplier nanos;
  private final long receivedNanos;
  private volatile Map<String, ByteString> responses;

  public PreparedResponses(Map<String, ByteString> responses, LongSupplier nanos) {
    this.responses = responses;
    this.nanos = nanos;
    this.receivedNanos = nanos.getAsLong();
  }

  public void discard() {
    responses = Map.of();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    boolean isValid = !responses.isEmpty() && nanos.getAsLong() - receivedNanos < MAX_AGE.toNanos();
    return isValid && method.getType() == MethodDescriptor.MethodType.UNARY ? new DeferredCall<>(method, options, next)
        : next.newCall(method, options);
  }

  /** Starts only when its request is known. */
  private final class DeferredCall<Q, A> extends ClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Channel next;
    private Optional<ClientCall<Q, A>> sent = Optional.empty();
    private ClientCall.Listener<A> listener;
    private Metadata headers;

    DeferredCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      this.method = method;
      this.options = options;
      this.next = next;
    }

    @Override
    public void start(ClientCall.Listener<A> responseListener, Metadata requestHeaders) {
      listener = responseListener;
      headers = requestHeaders;
    }

    @Override
    public void sendMessage(Q request) {
      ByteString response = responses.get(DeployRequests.key(method.getFullMethodName(), (MessageLite) request));
      if (response != null) {
        listener.onMessage(method.parseResponse(response.newInput()));
        listener.onClose(Status.OK, new Metadata());
        return;
      }
      discard();
      ClientCall<Q, A> call = next.newCall(method, options);
      sent = Optional.of(call);
      call.start(listener, headers);
      call.request(2); // as gRPC's stubs do, to detect a second response
      call.sendMessage(request);
    }

    @Override
    public void request(int count) {}

    @Override
    public void halfClose() {
      sent.ifPresent(ClientCall::halfClose);
    }

    @Override
    public void cancel(String why, Throwable cause) {
      sent.ifPresent(call -> call.cancel(why, cause));
    }
  }
}
