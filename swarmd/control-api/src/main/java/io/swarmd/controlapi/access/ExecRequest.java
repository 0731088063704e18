package io.swarmd.controlapi.access;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.EngineHeader;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks what a member sends to the Engine of a task. Nodes keep such calls inside the task's container, but a privileged command
 * could leave it. So the body of a call that creates a command is held back until it is fully checked. For one connection.
 */
final class ExecRequest {

  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern CREATES_COMMAND = Pattern.compile("(?s)[^?]*/exec(\\?.*)?");
  /**
   * A JSON string, the colon that makes it a key, and a value of false. A parser would not do: the Engine's takes keys in any
   * case and several times, and ours would have to agree with it on each.
   */
  private static final Pattern STRING =
      Pattern.compile("(?s)\"([^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+)(?:\"|\\\\?\\z)\\s*+(:\\s*+(false)?)?");
  private static final Pattern PLAIN_KEY = Pattern.compile("[A-Za-z]+");

  private final User user;
  private ByteString body = ByteString.EMPTY;
  /** Of the body; negative unless the call creates a command. */
  private int length = -1;
  private boolean begun;

  ExecRequest(User user) {
    this.user = user;
  }

  /** Returns what to pass on for the next message of the client; empty while the body is not complete. */
  Optional<ToTask> next(ToTask message) {
    if (message.hasCall()) {
      begin(message.getCall());
    }
    begun |= message.hasCall() || message.hasData();
    if (length < 0 || !message.hasData()) {
      return Optional.of(message);
    }
    body = body.concat(message.getData());
    if (body.size() > length) {
      throw Refusal.invalidArgument("the body of the request is longer than its Content-Length");
    }
    if (body.size() < length || message.getData().isEmpty()) {
      return Optional.empty();
    }
    checkBody();
    return Optional.of(ToTask.newBuilder().setData(body).build());
  }

  private void begin(EngineCall call) {
    if (begun) {
      throw Refusal.invalidArgument("a connection carries one call of the Engine, and that comes before all data");
    }
    if (CREATES_COMMAND.matcher(call.getTarget()).matches()) {
      List<String> lengths = values(call, "Content-Length");
      if (lengths.size() != 1 || !lengths.getFirst().matches("[0-9]{1,7}") || Integer.parseInt(lengths.getFirst()) > MAX_BYTES
          || !values(call, "Transfer-Encoding").isEmpty()) {
        throw Refusal.invalidArgument("a request for a command needs a Content-Length of at most 1 MiB");
      }
      length = Integer.parseInt(lengths.getFirst());
    }
  }

  private static List<String> values(EngineCall call, String name) {
    return call.getHeadersList().stream().filter(header -> header.getName().equalsIgnoreCase(name)).map(EngineHeader::getValue)
        .toList();
  }

  private void checkBody() {
    for (Matcher string = STRING.matcher(body.toString(StandardCharsets.ISO_8859_1)); string.find();) {
      if (string.group(2) != null && !PLAIN_KEY.matcher(string.group(1)).matches()) {
        throw Refusal.invalidArgument("the fields of a command must be named by plain letters");
      }
      if (string.group(2) != null && string.group(1).equalsIgnoreCase("privileged") && string.group(3) == null) {
        throw Refusal.denied(user, "run a privileged command: that is for admins");
      }
    }
  }
}
