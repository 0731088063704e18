package io.swarmd.network.kernel.linux;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Collects the responses to a batch of netlink messages. */
final class Exchange {

  /** The kernel's response to one message: an error number or zero, and an optional explanation. */
  record Response(int errno, String reason) {

    /** Throws the error, if there is one. */
    void check(String action) {
      checkIgnoring(0, action);
    }

    void checkIgnoring(int ignored, String action) {
      if (errno != 0 && errno != ignored) {
        throw Errno.exception(action, errno, reason);
      }
    }
  }

  /** The body of a data message. Valid only during the callback. */
  record Data(int type, ByteBuffer body) {}

  private static final Response SUCCESS = new Response(0, "");
  private static final int ERROR = 2;
  private static final int DONE = 3;
  private static final int DUMP_INTERRUPTED = 0x10;
  private static final int HAS_REASON = 0x200;
  private static final int REASON = 1;

  private final int firstSequence;
  private final Response[] responses;
  private final Consumer<Data> each;
  private boolean interrupted;
  private boolean transaction;

  Exchange(int firstSequence, int messages, Consumer<Data> each) {
    this.firstSequence = firstSequence;
    this.responses = new Response[messages];
    this.each = each;
  }

  /**
   * Marks the exchange as a transaction, which the first message only opens. The kernel responds to that message only if the
   * transaction fails, and then perhaps to no other.
   */
  void markTransaction() {
    transaction = true;
    responses[0] = SUCCESS;
  }

  /** Returns the first error, or success when there is none. */
  Response firstError() {
    return Arrays.stream(responses).filter(answer -> answer != null && answer.errno() != 0).findFirst().orElse(SUCCESS);
  }

  boolean isComplete() {
    return transaction && responses[0].errno() != 0 || !Arrays.asList(responses).contains(null);
  }

  List<Response> responses() {
    return List.of(responses);
  }

  /** Processes received bytes. Ignores responses to an earlier, interrupted exchange. */
  void receive(ByteBuffer bytes) {
    for (Received message : Received.split(bytes)) {
      int messageIndex = message.sequence() - firstSequence;
      if (messageIndex >= 0 && messageIndex < responses.length) {
        handle(messageIndex, message.type(), message.flags(), message.body());
      }
    }
  }

  private void handle(int messageIndex, int type, int flags, ByteBuffer body) {
    interrupted |= (flags & DUMP_INTERRUPTED) != 0;
    if (type != ERROR && type != DONE) {
      each.accept(new Data(type, body));
    } else if (interrupted) {
      responses[messageIndex] = new Response(Errno.EINTR, "");
    } else {
      int reasonAt = 4 + (type == ERROR ? Message.HEADER_BYTES : 0);
      String reason = (flags & HAS_REASON) == 0 ? "" : new Attributes(body, reasonAt).text(REASON).orElse("");
      responses[messageIndex] = new Response(body.limit() < 4 ? 0 : -body.getInt(0), reason);
    }
  }
}
