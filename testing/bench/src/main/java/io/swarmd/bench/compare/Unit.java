package io.swarmd.bench.compare;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.OptionalDouble;

/** The units of the results. */
enum Unit {
  PER_SECOND(0, "/s"),
  SECONDS(2, " s"),
  MIB(0, " MiB"),
  RATIO(2, " x"),
  TIMES(0, "");

  private final int decimals;
  private final String suffix;

  Unit(int decimals, String suffix) {
    this.decimals = decimals;
    this.suffix = suffix;
  }

  /** Formats a measured value. */
  String text(double value) {
    return String.format(Locale.ROOT, "%." + decimals + "f", value) + suffix;
  }

  /** Formats a goal as short as possible. */
  String exactly(double value) {
    return plain(value) + suffix;
  }

  static String plain(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }

  /** The speedup of the first value; empty if the unit is not a speed. */
  OptionalDouble timesAsFast(double value, double baseline) {
    return switch (this) {
      case PER_SECOND -> OptionalDouble.of(value / baseline);
      case SECONDS -> OptionalDouble.of(baseline / value);
      case MIB, RATIO, TIMES -> OptionalDouble.empty();
    };
  }
}
