package io.swarmd.agent.exec;

import io.swarmd.api.LogStream;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Selects lines of a task's output.
 *
 * @param streams which of the two streams to read; an empty set selects no lines
 * @param follow whether to continue with lines written later
 * @param last how many of the last existing lines to read; empty for all
 * @param since skips lines written before
 */
public record LogOptions(Set<LogStream> streams, boolean follow, OptionalLong last, Optional<Instant> since) {

  public LogOptions {
    streams = Set.copyOf(streams);
  }

  /**
   * Reads the options of a subscription. No stream means both. A tail of zero means all lines, a tail of −n the last n − 1 lines
   * (dispatch sheet, 5.7).
   *
   * @throws IllegalArgumentException for a tail counted from the first line, which is not supported
   */
  public static LogOptions of(LogSubscriptionOptions wire) {
    if (wire.getTail() > 0) {
      throw new IllegalArgumentException(
          "tail " + wire.getTail() + ": counting from the first line is not supported; give a negative number");
    }
    EnumSet<LogStream> streams = EnumSet.of(LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR);
    if (wire.getStreamsCount() > 0) {
      streams.retainAll(wire.getStreamsList());
    }
    OptionalLong last = wire.getTail() == 0 ? OptionalLong.empty() : OptionalLong.of(-(wire.getTail() + 1));
    return new LogOptions(streams, wire.getFollow(), last, since(wire));
  }

  private static Optional<Instant> since(LogSubscriptionOptions wire) {
    return wire.hasSince() ? Optional.of(WireTime.instant(wire.getSince())) : Optional.empty();
  }
}
