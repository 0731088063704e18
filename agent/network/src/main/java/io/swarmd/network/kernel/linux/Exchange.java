package io.swarmd.network.kernel.linux;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Collects the responses to a batch of netlink messages. */
final class Exchange {

  /** The kernel's response to one message: an error number or zero, and an optional explanation. */
  record Answer(int errno, String reason) {}

  /** The body of a data message. Valid only during the callback. */
  record Data(int type, ByteBuffer body) {}

  private static final Answer DONE_WELL = new Answer(0, "");
  private static final int ERROR = 2;
  private static final int DONE = 3;
  private static final int DUMP_INTERRUPTED = 0x10;
  private static final int HAS_REASON = 0x200;
  private static final int REASON = 1;

  private final int firstSequence;
  private final Answer[] answers;
  private final Consumer<Data> each;
  private boolean interrupted;
  private boolean transaction;

  Exchange(int firstSequence, int messages, Consumer<Data> each) {
    this.firstSequence = firstSequence;
    this.answers = new Answer[messages];
    this.each = each;
  }

  /**
   * Marks the exchange as a transaction, which the first message only opens. The kernel responds to that message only if the
   * transaction fails, and then perhaps to no other.
   */
  void markTransaction() {
    transaction = true;
    answers[0] = DONE_WELL;
  }

  /** Returns the first error, or success when there is none. */
  Answer firstError() {
    return Arrays.stream(answers).filter(answer -> answer != null && answer.errno() != 0).findFirst().orElse(DONE_WELL);
  }

  boolean isOver() {
    return transaction && answers[0].errno() != 0 || !Arrays.asList(answers).contains(null);
  }

  List<Answer> answers() {
    return List.of(answers);
  }

  /** Processes received bytes. Ignores responses to an earlier, interrupted exchange. */
  void receive(ByteBuffer bytes) {
    for (Received message : Received.split(bytes)) {
      int answered = message.sequence() - firstSequence;
      if (answered >= 0 && answered < answers.length) {
        take(answered, message.type(), message.flags(), message.body());
      }
    }
  }

  private void take(int answered, int type, int flags, ByteBuffer body) {
    interrupted |= (flags & DUMP_INTERRUPTED) != 0;
    if (type != ERROR && type != DONE) {
      each.accept(new Data(type, body));
    } else if (interrupted) {
      answers[answered] = new Answer(Errno.EINTR, "");
    } else {
      int reasonAt = 4 + (type == ERROR ? Message.HEADER_BYTES : 0);
      String reason = (flags & HAS_REASON) == 0 ? "" : new Attributes(body, reasonAt).text(REASON).orElse("");
      answers[answered] = new Answer(body.limit() < 4 ? 0 : -body.getInt(0), reason);
    }
  }
}
