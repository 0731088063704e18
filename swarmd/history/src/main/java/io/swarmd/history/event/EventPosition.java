package io.swarmd.history.event;

import io.grpc.Status;
import io.swarmd.controlapi.call.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/** Orders events, the same on all managers. */
record EventPosition(long micros, long key) implements Comparable<EventPosition> {

  static long micros(Instant time) {
    return TimeUnit.MICROSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  static EventPosition parse(String token) {
    if (!token.matches("[0-9a-f]{32}")) {
      throw Refusal.of(Status.INVALID_ARGUMENT, "page_token must be that of a previous response");
    }
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(token));
    return new EventPosition(bytes.getLong(), bytes.getLong());
  }

  String token() {
    return HexFormat.of().toHexDigits(micros) + HexFormat.of().toHexDigits(key);
  }

  Instant time() {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  @Override
  public int compareTo(EventPosition other) {
    return micros == other.micros ? Long.compare(key, other.key) : Long.compare(micros, other.micros);
  }
}
