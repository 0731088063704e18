package io.swarmd.controlapi.call;

import com.google.protobuf.Duration;
import io.swarmd.model.time.WireTime;

/** Checks durations in requests, which may be malformed. */
public final class Spans {

  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  /** The largest duration in Go: 292 years. */
  private static final long MAX_SECONDS = Long.MAX_VALUE / NANOS_PER_SECOND;

  private Spans() {}

  /** Whether seconds and nanoseconds are in range and have the same sign. */
  public static boolean wellFormed(Duration span) {
    long seconds = span.getSeconds();
    int nanos = span.getNanos();
    return seconds == Math.clamp(seconds, -MAX_SECONDS, MAX_SECONDS) && Math.abs((long) nanos) < NANOS_PER_SECOND
        && (seconds == 0 || nanos == 0 || (seconds < 0) == (nanos < 0));
  }

  public static boolean negative(Duration span) {
    return WireTime.duration(span).isNegative();
  }

  /** Whether the duration is set and shorter than the minimum. */
  public static boolean setButBelow(Duration span, java.time.Duration least) {
    java.time.Duration given = WireTime.duration(span);
    return !given.isZero() && given.compareTo(least) < 0;
  }
}
