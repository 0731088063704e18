package io.swarmd.compose.form;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A duration such as {@code 1h30m} or {@code 1.5s}. */
public record Timespan(Duration duration) {

  private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|µs|μs|ms|s|m|h|d|w)");
  private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");
  private static final long SECOND = 1_000_000_000L;

  static Timespan parse(String text) {
    String rest = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return new Timespan(Duration.ZERO);
    }
    if (NUMBER.matcher(rest).matches()) {
      throw new IllegalArgumentException("lacks a unit: write " + text + "s for seconds");
    }
    BigDecimal nanos = BigDecimal.ZERO;
    Matcher part = PART.matcher(rest);
    int end = 0;
    while (part.find() && part.start() == end) {
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit(part.group(2)))));
      end = part.end();
    }
    if (rest.isEmpty() || end != rest.length() || nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("must be a duration, not \"" + text + "\": write it as 90s, 1m30s or 500ms");
    }
    return new Timespan(Duration.ofNanos(text.startsWith("-") ? -nanos.longValue() : nanos.longValue()));
  }

  private static long unit(String name) {
    return switch (name) {
      case "ns" -> 1;
      case "ms" -> SECOND / 1000;
      case "s" -> SECOND;
      case "m" -> 60 * SECOND;
      case "h" -> 3600 * SECOND;
      case "d" -> 24 * 3600 * SECOND;
      case "w" -> 7 * 24 * 3600 * SECOND;
      default -> 1000;
    };
  }

  /** As Compose writes it: {@code 1m30s}, {@code 26h0m0s}, {@code 1.5s}, {@code 100ms}. */
  @Override
  public String toString() {
    if (duration.isNegative()) {
      return "-" + new Timespan(duration.negated());
    }
    long nanos = duration.toNanos();
    if (nanos < SECOND) {
      return nanos == 0 ? "0s" : nanos < 1000 ? nanos + "ns"
          : nanos < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
    }
    long minutes = duration.toMinutes();
    String seconds = decimal(nanos - minutes * 60 * SECOND, 9) + "s";
    return minutes == 0 ? seconds : minutes < 60 ? minutes + "m" + seconds : minutes / 60 + "h" + minutes % 60 + "m" + seconds;
  }

  private static String decimal(long value, int scale) {
    BigDecimal number = BigDecimal.valueOf(value, scale).stripTrailingZeros();
    return number.toPlainString();
  }
}
