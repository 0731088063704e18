package io.swarmd.swarmctl.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.proto.CallFrame;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The head of a manager's response to a call through its Docker API.
 *
 * @param head in lower case
 */
record GatewayResponse(String head) {

  private static final int MAX_BYTES = 32 << 10;
  private static final Pattern STATUS = Pattern.compile("http/1\\.[01] (\\d{3})");
  private static final Pattern LENGTH = Pattern.compile("\ncontent-length: *(\\d{1,9})\r");

  static GatewayResponse read(InputStream in) throws IOException {
    StringBuilder read = new StringBuilder();
    while (read.length() < MAX_BYTES && read.indexOf("\r\n\r\n", read.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      read.append((char) next);
    }
    return new GatewayResponse(read.toString().toLowerCase(Locale.ROOT));
  }

  private String status() {
    Matcher first = STATUS.matcher(head);
    return first.lookingAt() ? first.group(1) : "";
  }

  boolean upgradesTo(String protocol) {
    return status().equals("101") && head.contains(protocol);
  }

  /** Whether the one frame of a unary call follows. */
  boolean hasFrame() {
    return status().equals("200") && head.contains(CallFrame.MEDIA_TYPE);
  }

  /** Reads the server's reason for any other response. */
  StatusRuntimeException rejection(ApiEndpoint.Connection connection, ApiEndpoint endpoint) throws IOException {
    DockerHost host = endpoint.host();
    Matcher length = LENGTH.matcher(head);
    int bytes = length.find() ? Math.min(MAX_BYTES, Integer.parseInt(length.group(1))) : 0;
    String message = message(connection.in().readNBytes(bytes));
    if (message.isEmpty() || status().equals("404")) {
      return Status.UNAVAILABLE.withDescription((host.describe() + " does not serve swarmctl: it is a Docker Engine, a swarmd of "
          + "an earlier release, or another program\n" + connection.remarks().get()).strip()).asRuntimeException();
    }
    return (status().equals("403") ? Status.PERMISSION_DENIED : Status.UNAVAILABLE)
        .withDescription(host.describe() + ": " + endpoint.explainUnavailable(message)).asRuntimeException();
  }

  private static String message(byte[] body) {
    try {
      return DockerContext.text(DockerContext.parse(new String(body, StandardCharsets.UTF_8)), "message");
    } catch (InvalidProtocolBufferException other) {
      return "";
    }
  }
}
