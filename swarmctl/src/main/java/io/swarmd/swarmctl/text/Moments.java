package io.swarmd.swarmctl.text;

import io.swarmd.model.time.Durations;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads moments as docker's {@code --since} takes them. */
public final class Moments {

  /** Formats of times that Docker Engine accepts; everything after the date is optional. */
  private static final List<Function<String, Instant>> TIMES = List.of(
      text -> OffsetDateTime.parse(text).toInstant(),
      text -> LocalDateTime.parse(text).toInstant(ZoneOffset.UTC),
      text -> LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC));

  private Moments() {}

  /** Reads a span before now, seconds since 1970, or a time; empty when the text is none of these. */
  public static Optional<Instant> parse(String text, Instant now) {
    return Durations.parseWithDays(text).filter(span -> !text.equals("0")).map(now::minus)
        .or(() -> seconds(text)).or(() -> time(text));
  }

  private static Optional<Instant> seconds(String text) {
    if (!text.matches("[0-9]{1,11}(\\.[0-9]{1,9})?")) {
      return Optional.empty();
    }
    BigDecimal seconds = new BigDecimal(text);
    return Optional.of(Instant.ofEpochSecond(
        seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue()));
  }

  private static Optional<Instant> time(String text) {
    for (Function<String, Instant> reader : TIMES) {
      try {
        return Optional.of(reader.apply(text));
      } catch (DateTimeParseException another) {
        continue;
      }
    }
    return Optional.empty();
  }
}
