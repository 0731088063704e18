package io.swarmd.bench.compare;

import java.util.OptionalDouble;

/** The goal of a row: a multiple of the Engines' speed, or a fixed value. */
sealed interface Goal {

  record TimesAsFast(double min) implements Goal {}

  record AtMost(double max) implements Goal {}

  /** Whether the goal is certainly missed. */
  default boolean missedBy(OptionalDouble value, OptionalDouble ratio) {
    return switch (this) {
      case TimesAsFast(double min) -> ratio.isPresent() && ratio.getAsDouble() < min;
      case AtMost(double max) -> value.isPresent() && value.getAsDouble() > max;
    };
  }

  default String text(Unit unit) {
    return switch (this) {
      case TimesAsFast(double min) -> Unit.plain(min) + " x";
      case AtMost(double max) -> max == 0 ? "0" : "at most " + unit.exactly(max);
    };
  }
}
