package io.swarmd.swarmctl.text;

import io.swarmd.model.text.VisibleText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Aligns text in columns. A column is as wide as its longest cell plus the padding, within neighbouring lines that have this
 * column. The last cell of a line belongs to no column: it is not padded and does not count. So a line with one cell ends the
 * alignment above it (control sheet, 17.8 and 17.9).
 */
public final class Columns {

  private final int leastWidth;
  private final int padding;
  private final UnaryOperator<String> shown;
  private final List<String[]> lines = new ArrayList<>();
  private IntPredicate painted = column -> false;

  private Columns(int leastWidth, int padding, UnaryOperator<String> shown) {
    this.leastWidth = leastWidth;
    this.padding = padding;
    this.shown = shown;
  }

  /** For lists. */
  public static Columns table(int padding, String... header) {
    Columns table = new Columns(0, padding, VisibleText::value);
    table.line(header);
    table.line(Arrays.stream(header).map(title -> "-".repeat(title.length())).toArray(String[]::new));
    return table;
  }

  /** For lists with their own titles, whose cells may have several lines. */
  public static Columns plain(int padding) {
    return new Columns(0, padding, VisibleText::message);
  }

  /** For the properties of an object. */
  public static Columns properties() {
    return new Columns(8, 8, VisibleText::value);
  }

  /**
   * Shows states in these columns in colour.
   *
   * @param columns numbers from zero
   */
  public Columns painted(IntPredicate columns) {
    painted = columns;
    return this;
  }

  /** Adds a line; control characters in the cells are escaped. */
  public Columns line(String... cells) {
    lines.add(Arrays.stream(cells).map(shown).toArray(String[]::new));
    return this;
  }

  /** Adds a property. */
  public Columns property(String key, Object value) {
    return line(key, ": " + value);
  }

  /** Adds a property, unless its value is empty. */
  public Columns optional(String key, String value) {
    return value.isEmpty() ? this : property(key, value);
  }

  /** Adds a title for the next properties. */
  public Columns section(String title) {
    return line(title, "");
  }

  public void print(PrintStream out) {
    text().forEach(out::println);
  }

  /** Prints a {@link #table} without colors. */
  public void print(PrintStream out, OptionalInt terminalWidth) {
    text(terminalWidth).stream().flatMap(String::lines).forEach(out::println);
  }

  /** Returns the rows of a {@link #table}. On a terminal, a row may have several lines. */
  public List<String> text(OptionalInt terminalWidth) {
    if (terminalWidth.isEmpty()) {
      return text();
    }
    TerminalTable table = new TerminalTable(terminalWidth.getAsInt());
    String[] titles = lines.getFirst();
    List<String[]> rows = lines.subList(2, lines.size());
    IntStream.range(0, titles.length).forEach(at -> table.add(titles[at],
        rows.stream().map(row -> at < row.length ? row[at] : "").toList(),
        painted.test(at) ? StateColor::paint : UnaryOperator.identity()));
    return table.text(rows.size());
  }

  /** Returns the formatted lines. */
  public List<String> text() {
    List<String> printed = new ArrayList<>();
    int[][] widths = widths();
    for (int row = 0; row < lines.size(); row++) {
      String[] cells = lines.get(row);
      StringBuilder text = new StringBuilder();
      for (int column = 0; column < cells.length - 1; column++) {
        text.append(cell(cells, column)).append(" ".repeat(widths[row][column] - length(cells[column])));
      }
      printed.add(text.append(cell(cells, cells.length - 1)).toString());
    }
    return printed;
  }

  private String cell(String[] cells, int column) {
    return painted.test(column) ? StateColor.paint(cells[column]) : cells[column];
  }

  private int[][] widths() {
    int[][] widths = new int[lines.size()][];
    for (int row = 0; row < lines.size(); row++) {
      widths[row] = new int[lines.get(row).length];
    }
    for (int row = 0; row < lines.size(); row++) {
      for (int column = 0; column < columnsOf(row); column++) {
        if (row == 0 || columnsOf(row - 1) <= column) {
          setRun(widths, row, column);
        }
      }
    }
    return widths;
  }

  /** Sets the width of a column in all lines that are aligned with this one. */
  private void setRun(int[][] widths, int start, int column) {
    int width = leastWidth;
    int end = start;
    while (end < lines.size() && columnsOf(end) > column) {
      width = Math.max(width, length(lines.get(end++)[column]) + padding);
    }
    for (int row = start; row < end; row++) {
      widths[row][column] = width;
    }
  }

  private int columnsOf(int row) {
    return lines.get(row).length - 1;
  }

  static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  /** Colours of states: good ones, temporary or paused ones, and bad ones. */
  private enum StateColor {

    GREEN("\u001b[32m", Set.of("ACTIVE", "COMPLETE", "COMPLETED", "REACHABLE", "READY", "RUNNING", "SERVING", "LEADER",
        "SCHEDULED")),
    YELLOW("\u001b[33m", Set.of("ACCEPTED", "ASSIGNED", "DRAIN", "NEW", "PAUSE", "PAUSED", "PENDING", "PREPARING",
        "STARTING", "UNKNOWN", "UPDATING", "DEGRADED", "RESTARTING", "ROLLING BACK", "AWAITING PROMOTION", "UPDATE PAUSED",
        "ROLLBACK PAUSED")),
    RED("\u001b[31m", Set.of("DISCONNECTED", "DOWN", "FAILED", "NOT_SERVING", "ORPHANED", "REJECTED", "UNREACHABLE",
        "CRASH LOOP", "UNHEALTHY"));

    private static final String END = "\u001b[0m";

    private final String begin;
    private final Set<String> words;

    StateColor(String begin, Set<String> words) {
      this.begin = begin;
      this.words = words;
    }

    /** Adds colour to a text that starts with a known state. */
    public static String paint(String text) {
      int end = text.indexOf(' ');
      String word = end < 0 || of(text).isPresent() ? text : text.substring(0, end);
      return of(word).map(color -> color.begin + word + END + text.substring(word.length())).orElse(text);
    }

    private static Optional<StateColor> of(String word) {
      String state = word.toUpperCase(Locale.ROOT);
      for (StateColor color : values()) {
        if (color.words.contains(state)) {
          return Optional.of(color);
        }
      }
      return Optional.empty();
    }
  }
}
