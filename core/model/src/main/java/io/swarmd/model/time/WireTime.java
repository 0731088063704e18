package io.swarmd.model.time;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;

/**
 * Converts protobuf times and durations to Java's and back. The results are always safe to calculate with: times are limited to
 * the years 1 to 9999, as in protobuf's own definition.
 */
public final class WireTime {

  /** The longest duration; longer ones are shortened to this, which means forever. */
  public static final Duration LONGEST = Duration.ofDays(50 * 365);

  private static final long FIRST_SECOND = Instant.parse("0001-01-01T00:00:00Z").getEpochSecond();
  private static final long LAST_SECOND = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  private WireTime() {}

  public static Timestamp timestamp(Instant instant) {
    return Timestamp.newBuilder().setSeconds(instant.getEpochSecond()).setNanos(instant.getNano()).build();
  }

  public static Instant instant(Timestamp timestamp) {
    return Instant.ofEpochSecond(
        Math.clamp(timestamp.getSeconds(), FIRST_SECOND, LAST_SECOND), timestamp.getNanos());
  }

  public static com.google.protobuf.Duration span(Duration duration) {
    return com.google.protobuf.Duration.newBuilder()
        .setSeconds(duration.toSeconds() + (duration.isNegative() && duration.toNanosPart() != 0 ? 1 : 0))
        .setNanos(duration.isNegative() && duration.toNanosPart() != 0
            ? duration.toNanosPart() - 1_000_000_000 : duration.toNanosPart())
        .build();
  }

  public static Duration duration(com.google.protobuf.Duration span) {
    return Duration.ofSeconds(
        Math.clamp(span.getSeconds(), -LONGEST.toSeconds(), LONGEST.toSeconds()), span.getNanos());
  }
}
