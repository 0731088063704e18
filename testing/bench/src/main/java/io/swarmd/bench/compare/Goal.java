package io.swarmd.bench.compare;

import java.util.OptionalDouble;

/** The goal of a row: a multiple of the Engines' speed, or a fixed value. */
sealed interface Goal {

  record TimesAsFast(double least) implements Goal {}

  record AtMost(double most) implements Goal {}

  static Goal timesAsFast(double least) {
    return new TimesAsFast(least);
  }

  static Goal atMost(double most) {
    return new AtMost(most);
  }

  /** Whether the goal is certainly missed. */
  default boolean missedBy(OptionalDouble figure, OptionalDouble ratio) {
    return switch (this) {
      case TimesAsFast(double least) -> ratio.isPresent() && ratio.getAsDouble() < least;
      case AtMost(double most) -> figure.isPresent() && figure.getAsDouble() > most;
    };
  }

  default String text(Unit unit) {
    return switch (this) {
      case TimesAsFast(double least) -> Unit.plain(least) + " x";
      case AtMost(double most) -> most == 0 ? "0" : "at most " + unit.exactly(most);
    };
  }
}
