package io.swarmd.identity.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;

/**
 * Shortens the text of a refused call if it would exceed the headers that a client accepts. A longer text, with many service
 * names or a name of a megabyte, would end the connection with all its other calls.
 */
final class ShortStatusText implements ServerInterceptor {

  /** The largest encoded size of a text; clients accept 8 KiB of headers in total. */
  private static final int MOST_BYTES = 6000;
  private static final String CUT = " ... (cut)";

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return next.startCall(new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        super.close(brief(status), trailers);
      }
    }, headers);
  }

  private static Status brief(Status status) {
    String text = status.getDescription();
    if (text == null) {
      return status;
    }
    int bytes = 0;
    for (int end = 0; end < text.length(); end = text.offsetByCodePoints(end, 1)) {
      bytes += bytes(text.codePointAt(end));
      if (bytes > MOST_BYTES) {
        return status.withDescription(text.substring(0, end) + CUT);
      }
    }
    return status;
  }

  /** Percent-encoding takes three bytes for each byte of other characters. */
  private static int bytes(int character) {
    return character >= ' ' && character < '~' && character != '%' ? 1
        : 3 * Character.toString(character).getBytes(StandardCharsets.UTF_8).length;
  }
}
