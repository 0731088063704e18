package io.swarmd.bench.dataplane;

import java.util.Locale;

/**
 * A row of the table.
 *
 * @param detail the measurements behind the result
 */
record Row(String description, String result, String goal, boolean met, String detail) {

  static final String HEAD = String.format("%-62s %9s  %-9s %-6s %s", "", "measured", "goal", "", "from");

  /** A result without a goal. */
  static Row withoutGoal(String description, double result, String detail) {
    return new Row(description, number("%.3f", result), "", true, detail);
  }

  static Row atLeast(String description, double result, double goal, String detail) {
    return new Row(description, number("%.2f", result), number("%.2f", goal), result >= goal, detail);
  }

  /** @param unit such as {@code ms} */
  static Row below(String description, double result, double goal, String unit, String detail) {
    return new Row(description, number("%.1f ", result) + unit, number("< %.0f ", goal) + unit, result < goal, detail);
  }

  static String number(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  @Override
  public String toString() {
    return String.format("%-62s %9s  %-9s %-6s %s", description, result, goal, goal.isEmpty() ? "" : met ? "met" : "MISSED",
        detail);
  }
}
