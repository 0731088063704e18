package io.swarmd.http;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads the header {@code Retry-After} (RFC 9110, 10.2.3). Pure. */
final class RetryAfter {

  private static final Duration MAX_DELAY = Duration.ofDays(365);

  private RetryAfter() {}

  /** Empty if it is absent, malformed or past. A date counts from the response's {@code Date}, as clocks may differ. */
  static Optional<Duration> of(HttpHeaders headers, Instant now) {
    String value = headers.firstValue("Retry-After").orElse("").strip();
    if (value.isEmpty()) {
      return Optional.empty();
    }
    Instant sent = headers.firstValue("Date").flatMap(RetryAfter::date).orElse(now);
    Optional<Duration> delay = value.matches("[0-9]{1,18}") ? Optional.of(Duration.ofSeconds(Long.parseLong(value)))
        : date(value).map(until -> Duration.between(sent, until));
    return delay.filter(Duration::isPositive).map(given -> Collections.min(List.of(given, MAX_DELAY)));
  }

  private static Optional<Instant> date(String text) {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
    } catch (DateTimeException malformed) {
      return Optional.empty();
    }
  }
}
