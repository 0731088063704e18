package io.swarmd.model.time;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats and parses durations such as {@code 2h45m} or {@code 5s} (control sheet, 17.13). */
public final class Durations {

  private static final Map<String, Long> NANOS = Map.of("ns", 1L, "us", 1_000L, "µs", 1_000L, "μs", 1_000L, "ms", 1_000_000L,
      "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L, "d", 86_400_000_000_000L, "w", 604_800_000_000_000L);
  private static final Pattern NUMBER = Pattern.compile("[-+]?([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)");
  private static final Pattern PART = Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h)");
  private static final Pattern PART_WITH_DAYS = Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h|d|w)");

  private Durations() {}

  /** Parses a duration; empty when the text is invalid. */
  public static Optional<Duration> parse(String text) {
    return parse(text, PART);
  }

  /** Also accepts the units {@code d} and {@code w}, as Compose does. */
  public static Optional<Duration> parseWithDays(String text) {
    return parse(text, PART_WITH_DAYS);
  }

  private static Optional<Duration> parse(String text, Pattern syntax) {
    boolean negative = text.startsWith("-");
    String rest = negative || text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    Matcher part = syntax.matcher(rest);
    BigDecimal nanos = BigDecimal.ZERO;
    int at = 0;
    while (at < rest.length() && part.region(at, rest.length()).lookingAt()) {
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(NANOS.get(part.group(2)))));
      at = part.end();
    }
    boolean whole = at == rest.length() && at > 0 && nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0;
    return whole ? Optional.of(Duration.ofNanos(negative ? -nanos.longValue() : nanos.longValue())) : Optional.empty();
  }

  /** Returns SwarmKit's error text for an invalid duration. */
  public static String fault(String text) {
    String rest = text;
    for (Matcher part = PART.matcher(rest); part.lookingAt(); part = PART.matcher(rest)) {
      rest = rest.substring(part.end());
    }
    Matcher number = NUMBER.matcher(rest);
    if (!number.lookingAt()) {
      return "time: invalid duration \"" + text + "\"";
    }
    String unit = rest.substring(number.end()).replaceAll("[0-9.].*", "");
    return unit.isEmpty() ? "time: missing unit in duration \"" + text + "\""
        : "time: unknown unit \"" + unit + "\" in duration \"" + text + "\"";
  }

  public static String format(Duration span) {
    if (span.isZero()) {
      return "0s";
    }
    if (span.isNegative()) {
      return "-" + format(span.negated());
    }
    if (span.getSeconds() == 0) {
      return subSecond(span.toNanos());
    }
    String seconds = decimal(span.toSecondsPart(), span.toNanosPart(), 9) + "s";
    if (span.toMinutes() == 0) {
      return seconds;
    }
    return (span.toHours() > 0 ? span.toHours() + "h" : "") + span.toMinutesPart() + "m" + seconds;
  }

  private static String subSecond(long nanos) {
    if (nanos < 1_000) {
      return nanos + "ns";
    }
    return nanos < 1_000_000 ? decimal(nanos / 1_000, nanos % 1_000, 3) + "µs"
        : decimal(nanos / 1_000_000, nanos % 1_000_000, 6) + "ms";
  }

  /** Avoids BigDecimal: every command formats a duration for its help, and only loading that class takes 12 ms. */
  private static String decimal(long whole, long fraction, int digits) {
    if (fraction == 0) {
      return Long.toString(whole);
    }
    String written = Long.toString(fraction);
    return whole + "." + ("0".repeat(digits - written.length()) + written).replaceAll("0+$", "");
  }
}
