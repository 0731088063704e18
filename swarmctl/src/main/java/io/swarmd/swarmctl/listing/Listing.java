package io.swarmd.swarmctl.listing;

import com.google.protobuf.Timestamp;
import io.swarmd.model.template.Value;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.OutputFormat;
import io.swarmd.swarmctl.listing.Column.Shown;
import io.swarmd.swarmctl.listing.Text.Row;
import io.swarmd.swarmctl.text.Columns;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes the output of a list, mostly its columns. Immutable; each method returns an extended copy.
 *
 * @param <R> a row: an object, or an object with related data
 */
public final class Listing<R> {

  private static final Flag WATCH = Flag.toggle("--watch", "keep running and show changes");

  private final int padding;
  private final Function<R, String> id;
  private final Function<R, String> json;
  private final Shown shown;
  private final List<Column<R>> columns;

  private Listing(int padding, Function<R, String> id, Function<R, String> json, Shown shown, List<Column<R>> columns) {
    this.padding = padding;
    this.id = id;
    this.json = json;
    this.shown = shown;
    this.columns = columns;
  }

  /** @param padding blanks between columns */
  public static <R> Listing<R> of(int padding, Function<R, String> id, Function<R, String> json) {
    return new Listing<>(padding, id, json, Shown.ALWAYS, List.of());
  }

  public Listing<R> column(String title, Function<R, String> text) {
    return with(title, false, text, Optional.empty());
  }

  /** Adds a column for a state, which terminals show in colour. */
  public Listing<R> state(String title, Function<R, String> state) {
    return with(title, true, state, Optional.empty());
  }

  /** Adds a column for a state and its age. */
  public Listing<R> state(String title, Function<R, String> state, Function<R, Timestamp> since) {
    return with(title, true, state, Optional.of(since));
  }

  /** Adds a column for an age. */
  public Listing<R> age(String title, Function<R, Timestamp> moment) {
    return with(title, false, row -> "", Optional.of(moment));
  }

  /** The next columns appear only in wide tables. */
  public Listing<R> wide() {
    return new Listing<>(padding, id, json, Shown.WIDE, columns);
  }

  /** The next columns appear in wide tables, and in others while rows have different values. An empty one does not count. */
  public Listing<R> wideOrDiffering() {
    return new Listing<>(padding, id, json, Shown.WIDE_OR_DIFFERING, columns);
  }

  /** The next columns appear only on terminals, so that scripts keep reading the released table. */
  public Listing<R> onTerminal() {
    return new Listing<>(padding, id, json, Shown.ON_TERMINAL, columns);
  }

  /** On terminals, the next columns appear only in wide tables. */
  public Listing<R> wideOrPiped() {
    return new Listing<>(padding, id, json, Shown.WIDE_OR_PIPED, columns);
  }

  /** The next columns appear in no table, only in templates. */
  public Listing<R> byName() {
    return new Listing<>(padding, id, json, Shown.BY_NAME, columns);
  }

  private Listing<R> with(
      String title, boolean state, Function<R, String> text, Optional<Function<R, Timestamp>> since) {
    List<Column<R>> more = new ArrayList<>(columns);
    more.add(new Column<>(title, shown, state, text, since));
    return new Listing<>(padding, id, json, shown, List.copyOf(more));
  }

  /** Returns the command's own flags, and then those of all lists. */
  public List<Flag> flags(Flag... own) {
    return Stream.concat(Stream.of(own), Stream.of(Output.QUIET, Flag.text(Output.FORMAT.name(), OutputFormat.TABLE,
        "output format: table, wide, json, or a template of " + fields()).oneOf(OutputFormat.TABLE, "wide", "json"), WATCH))
            .toList();
  }

  /** Returns the fields that templates can use, for the help. */
  public String fields() {
    return columns.stream().map(column -> "." + column.field()).collect(Collectors.joining(" "));
  }

  public void show(Invocation in, Supplier<List<R>> rows) {
    show(in, rows, found -> {});
  }

  /**
   * Prints the rows in the requested format, with {@code --watch} repeatedly.
   *
   * @param below prints text after a table
   */
  public void show(Invocation in, Supplier<List<R>> rows, Consumer<List<R>> below) {
    OutputFormat form = OutputFormat.of(in); // first, as it may throw for invalid flags
    Writer<R> writer = Writer.of(in, this, form);
    Consumer<List<R>> belowTable = form instanceof OutputFormat.Table ? below : found -> {};
    if (in.on(WATCH.name())) {
      new Watching<>(in, writer, belowTable).run(rows);
      return;
    }
    List<R> found = rows.get();
    if (form instanceof OutputFormat.Json) {
      in.out().print(found.stream().map(json).collect(Collectors.joining(",\n", "[", "]\n")));
    } else {
      writer.write(found).lines().forEach(in::printAsIs);
    }
    belowTable.accept(found);
  }

  /** Prints the rows as a further table of a command, below its first. */
  public void showOnce(Invocation in, List<R> rows) {
    Writer.of(in, this, OutputFormat.of(in)).write(rows).lines().forEach(in::printAsIs);
  }

  int padding() {
    return padding;
  }

  String id(R row) {
    return id.apply(row);
  }

  String json(R row) {
    return json.apply(row);
  }

  List<Column<R>> columns() {
    return columns;
  }

  /** Prints a list repeatedly, until the command is interrupted. */
  private record Watching<R>(Invocation in, Writer<R> writer, Consumer<List<R>> below) {

    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);
    private static final String FROM_THE_TOP = "\u001b[H\u001b[2J";

    void run(Supplier<List<R>> rows) {
      if (in.drawsOutput()) {
        redraw(rows);
      } else {
        append(rows);
      }
    }

    /** Replaces the whole list on the terminal. */
    private void redraw(Supplier<List<R>> rows) {
      String shown = "";
      while (true) {
        List<R> found = rows.get();
        String text = writer.write(found).lines().collect(Collectors.joining("\n"));
        if (!text.equals(shown)) {
          in.printAsIs(FROM_THE_TOP + text);
          below.accept(found);
          in.out().flush();
          shown = text;
        }
        in.sleep(LOOK_AGAIN);
      }
    }

    /** Prints the list, and then only changed rows. The titles are repeated when the column widths change. */
    private void append(Supplier<List<R>> rows) {
      List<String> head = List.of();
      Set<Object> before = Set.of();
      while (true) {
        Text text = writer.write(rows.get());
        List<String> news = news(text, before);
        if (!text.head().equals(head) && (head.isEmpty() || !news.isEmpty())) {
          head = text.head();
          head.forEach(in::printAsIs);
        }
        news.forEach(in::printAsIs);
        in.out().flush();
        before = text.rows().stream().map(Row::lasting).collect(Collectors.toSet());
        in.sleep(LOOK_AGAIN);
      }
    }

    /** Returns the rows that differ from the previous output. */
    private static List<String> news(Text text, Set<Object> before) {
      return text.rows().stream().filter(row -> !before.contains(row.lasting())).map(Row::line).toList();
    }
  }

  /** Formats the rows of a list. */
  private interface Writer<R> {

    Text write(List<R> rows);

    /** Uses no switch expression, as Java would generate classes for it at each start. */
    static <R> Writer<R> of(Invocation in, Listing<R> listing, OutputFormat form) {
      if (form instanceof OutputFormat.Table(boolean wide)) {
        return table(in, listing, wide);
      }
      if (form instanceof OutputFormat.Custom custom) {
        return custom.titled() ? aligned(in, custom, listing)
            : each(row -> in.expanded(custom.expand(fields(listing, column -> column.value(row, in.now())))));
      }
      return each(form instanceof OutputFormat.Ids ? listing::id : row -> VisibleText.message(listing.json(row)));
    }

    private static <R> Writer<R> each(Function<R, String> line) {
      return rows -> new Text(List.of(), rows.stream().map(line).map(text -> new Row(text, text)).toList());
    }

    static <R> Writer<R> table(Invocation in, Listing<R> listing, boolean wide) {
      boolean colors = in.colors();
      OptionalInt width = wide || in.on("--no-trunc") ? OptionalInt.empty() : in.terminalWidth();
      return rows -> {
        List<Column<R>> columns = listing.columns().stream()
            .filter(column -> column.isInTable(wide, in.writesToTerminal(), rows)).toList();
        Instant now = in.now();
        Columns table = Columns.table(listing.padding(), columns.stream().map(Column::title).toArray(String[]::new))
            .painted(column -> colors && columns.get(column).state());
        rows.forEach(row -> table.line(columns.stream().map(column -> column.value(row, now)).toArray(String[]::new)));
        return text(table.text(width), rows, row -> columns.stream().map(column -> column.text().apply(row)).toList());
      };
    }

    /** Formats the rows with a template that contains tabs: aligned columns with titles. */
    private static <R> Writer<R> aligned(Invocation in, OutputFormat.Custom custom, Listing<R> listing) {
      return rows -> {
        Columns table = Columns.plain(listing.padding())
            .line(custom.expand(fields(listing, Column::title)).split("\t", -1));
        List<String> lines = rows.stream().map(row -> custom.expand(
            fields(listing, column -> VisibleText.value(column.value(row, in.now()))))).toList();
        lines.forEach(line -> table.line(line.split("\t", -1)));
        return text(table.text(), lines, line -> line);
      };
    }

    /** Combines lines and rows; the last lines belong to the rows. */
    private static <T> Text text(List<String> lines, List<T> rows, Function<T, Object> lasting) {
      int head = lines.size() - rows.size();
      return new Text(lines.subList(0, head), IntStream.range(0, rows.size())
          .mapToObj(at -> new Row(lines.get(head + at), lasting.apply(rows.get(at)))).toList());
    }

    private static <R> Value fields(Listing<R> listing, Function<Column<R>, String> value) {
      SequencedMap<String, Value> fields = new LinkedHashMap<>();
      listing.columns().forEach(column -> fields.put(column.field(), Value.text(value.apply(column))));
      return Value.fields(fields);
    }
  }
}
