package io.swarmd.model.resource;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats and parses amounts of resources. */
public final class Amounts {

  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
  /** Each unit is 2 to the power of 10 of the one before. */
  private static final int STEP_BITS = 10;
  private static final List<String> SUFFIXES = List.of("", "k", "m", "g");
  private static final int NANO_DIGITS = 9;

  private static final Pattern BYTES = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?([kmgtp]?)i?b?");

  private Amounts() {}

  /** With as many decimals as needed: {@code 0.5}, {@code 2}. */
  public static String cpus(long nanoCpus) {
    return BigDecimal.valueOf(nanoCpus, NANO_DIGITS).stripTrailingZeros().toPlainString();
  }

  /**
   * In the largest unit that is not above the amount, with one decimal if it is not zero: {@code 64 MiB}, {@code 1.5 GiB}. It is
   * rounded down, so that a node never seems to have more than it has.
   */
  public static String bytes(long bytes) {
    int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.abs(bytes) | 1)) / STEP_BITS;
    return BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(1L << unit * STEP_BITS)).setScale(1, RoundingMode.DOWN)
        .stripTrailingZeros().toPlainString() + " " + UNITS[unit];
  }

  /** As users type it, in the largest unit that gives a whole number: {@code 64m}. */
  public static String compactBytes(long bytes) {
    int unit = bytes == 0 ? 0 : Math.min(SUFFIXES.size() - 1, Long.numberOfTrailingZeros(bytes) / STEP_BITS);
    return (bytes >> unit * STEP_BITS) + SUFFIXES.get(unit);
  }

  /** Parses memory such as {@code 512m} or {@code 1.5GiB}, in steps of 1024; empty when the text is invalid. */
  public static Optional<Long> parseBytes(String text) {
    return parseExactBytes(text).filter(bytes -> bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0)
        .map(BigDecimal::longValue);
  }

  /** Like {@link #parseBytes}, without rounding or an upper limit. */
  public static Optional<BigDecimal> parseExactBytes(String text) {
    Matcher written = BYTES.matcher(text.toLowerCase(Locale.ROOT));
    if (!written.matches()) {
      return Optional.empty();
    }
    int power = "kmgtp".indexOf(written.group(2)) + 1;
    long unit = written.group(2).isEmpty() ? 1 : 1L << STEP_BITS * power;
    return Optional.of(new BigDecimal(written.group(1)).multiply(BigDecimal.valueOf(unit)));
  }

  /** Parses CPUs, a decimal number or a fraction; returns billionths. */
  public static long parseCpus(String text) {
    try {
      String[] parts = text.split("/", -1);
      BigDecimal nanos = parts.length == 1 ? new BigDecimal(text).movePointRight(NANO_DIGITS)
          : new BigDecimal(parts[0]).movePointRight(NANO_DIGITS)
              .divide(new BigDecimal(parts[1]), NANO_DIGITS, RoundingMode.DOWN);
      if (parts.length > 2) {
        throw new NumberFormatException(text);
      }
      if (nanos.stripTrailingZeros().scale() > 0) {
        throw new IllegalArgumentException("CPU value cannot have more than 9 decimal places: " + text);
      }
      return nanos.longValueExact();
    } catch (ArithmeticException | NumberFormatException unreadable) {
      throw new IllegalArgumentException("invalid cpu: " + text, unreadable);
    }
  }
}
