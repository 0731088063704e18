package io.swarmd.swarmctl.text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lays out a table for people: short IDs, no digests, no empty columns, and long texts wrapped instead of cut. */
final class TerminalTable {

  /** Piped tables and templates keep the released titles. */
  private static final Map<String, String> TITLES =
      Map.of("Until", "Expires", "Holds", "Type", "Aim", "Target", "Desired State", "Desired", "Home", "Pinned To");

  /** Sentences, which move below their row if the table is too wide. */
  private static final Set<String> NOTES = Set.of("Error", "Reason", "Message", "Problem", "Result");
  private static final Pattern AGE = Pattern.compile("(?<=\\d) (?=(?:second|minute|hour|day)s? )(\\w)\\w+ ago$");
  private static final String INDENT = "    ";
  private static final int GAP = 2;
  private static final int MIN_WIDTH = 14;

  private static final class Column {
    final String title;
    final List<String> cells;
    final UnaryOperator<String> paint;
    int width;

    Column(String title, List<String> cells, UnaryOperator<String> paint) {
      this.title = TITLES.getOrDefault(title, title);
      this.cells = cells;
      this.paint = paint;
      this.width = longest(cells.stream());
    }

    int longest(Stream<String> texts) {
      return texts.mapToInt(Columns::length).reduce(title.length(), Math::max);
    }

    Column withShortAges() {
      return new Column(title, cells.stream().map(cell -> AGE.matcher(cell).replaceFirst("$1 ago")).toList(), paint);
    }

    /** Names stay whole, so that they can be copied. */
    int minWidth() {
      int whole = longest(title.equals("Name") ? cells.stream() : cells.stream().flatMap(cell -> Stream.of(cell.split(" "))));
      return title.equals("Image") || title.equals("Ports") ? MIN_WIDTH : Math.max(MIN_WIDTH, whole);
    }
  }

  private final List<Column> columns = new ArrayList<>();
  private final List<Column> notes = new ArrayList<>();
  private final int width;

  TerminalTable(int width) {
    this.width = width;
  }

  void add(String title, List<String> cells, UnaryOperator<String> paint) {
    if (cells.isEmpty() || !cells.stream().allMatch(String::isEmpty)) {
      columns.add(new Column(title, cells.stream().map(cell -> shortened(title, cell)).toList(), paint));
    }
  }

  private static String shortened(String title, String cell) {
    return switch (title) {
      case "ID", "Task ID" -> cell.replaceFirst("^([a-z0-9]{12})[a-z0-9]{13}$", "$1");
      case "Image" -> cell.replaceFirst("(:[\\w.-]+)@sha256:\\w+$", "$1").replaceFirst("(sha256:\\w{12})\\w+$", "$1");
      // To Docker's users, a star means "this node".
      case "Manager Status" -> cell.replace("REACHABLE *", "LEADER");
      default -> cell;
    };
  }

  /** The titles, their rule, and one text for each row, which may have several lines. */
  List<String> text(int rows) {
    fit();
    return Stream.concat(Stream.of(row(column -> column.title, false), row(column -> "-".repeat(column.title.length()), false)),
        IntStream.range(0, rows).mapToObj(at -> row(column -> column.cells.get(at), true) + notesOf(at))).toList();
  }

  private void fit() {
    if (excess() > 0) {
      notes.addAll(columns.stream().filter(column -> NOTES.contains(column.title)).toList());
      columns.removeAll(notes);
    }
    if (excess() > 0) {
      columns.replaceAll(Column::withShortAges);
    }
    for (Column column : columns.stream().sorted(Comparator.comparing(each -> -each.width)).toList()) {
      if (excess() > 0) {
        column.width = Math.min(column.width, Math.max(column.minWidth(), column.width - excess()));
      }
    }
  }

  private int excess() {
    return columns.stream().mapToInt(column -> column.width + GAP).sum() - GAP - width;
  }

  private String row(Function<Column, String> cell, boolean painted) {
    List<List<String>> wrapped = columns.stream().map(column -> wrap(cell.apply(column), column.width)).toList();
    return IntStream.range(0, wrapped.stream().mapToInt(List::size).max().orElse(0)).mapToObj(line -> {
      StringBuilder text = new StringBuilder();
      for (int at = 0; at < columns.size(); at++) {
        Column column = columns.get(at);
        String part = line < wrapped.get(at).size() ? wrapped.get(at).get(line) : "";
        text.append(painted ? column.paint.apply(part) : part).repeat(' ', column.width + GAP - Columns.length(part));
      }
      return text.toString().stripTrailing();
    }).collect(Collectors.joining("\n"));
  }

  private String notesOf(int row) {
    return notes.stream().map(column -> column.cells.get(row)).filter(note -> !note.isEmpty())
        .flatMap(note -> wrap(note, Math.max(MIN_WIDTH, width - INDENT.length())).stream())
        .map(line -> "\n" + INDENT + line).collect(Collectors.joining());
  }

  private static List<String> wrap(String text, int columns) {
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (Columns.length(rest) > columns) {
      int limit = rest.offsetByCodePoints(0, columns);
      int space = rest.lastIndexOf(' ', limit);
      int end = space > 0 ? space : limit;
      lines.add(rest.substring(0, end));
      rest = rest.substring(end).stripLeading();
    }
    lines.add(rest);
    return lines;
  }
}
