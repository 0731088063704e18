package io.swarmd.bench.dataplane;

import java.util.Locale;

/**
 * A row of the table.
 *
 * @param detail the measurements behind the result
 */
record Row(String what, String figure, String goal, boolean met, String detail) {

  static final String HEAD = String.format("%-62s %9s  %-9s %-6s %s", "", "measured", "goal", "", "from");

  /** A result without a goal. */
  static Row only(String what, double figure, String detail) {
    return new Row(what, number("%.3f", figure), "", true, detail);
  }

  static Row atLeast(String what, double figure, double goal, String detail) {
    return new Row(what, number("%.2f", figure), number("%.2f", goal), figure >= goal, detail);
  }

  /** @param unit such as {@code ms} */
  static Row below(String what, double figure, double goal, String unit, String detail) {
    return new Row(what, number("%.1f ", figure) + unit, number("< %.0f ", goal) + unit, figure < goal, detail);
  }

  static String number(String format, Object... figures) {
    return String.format(Locale.ROOT, format, figures);
  }

  @Override
  public String toString() {
    return String.format("%-62s %9s  %-9s %-6s %s", what, figure, goal, goal.isEmpty() ? "" : met ? "met" : "MISSED", detail);
  }
}
