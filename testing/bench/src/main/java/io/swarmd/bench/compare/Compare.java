package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.Commands;
import io.swarmd.identity.boringssl.BoringSsl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures rows of the table for both sides and prints them. */
@Command(name = "compare", mixinStandardHelpOptions = true, sortOptions = false, description =
    "Measures managers of this project and Docker Engines as managers in turn, and prints how they compare.")
public final class Compare implements Callable<Integer> {

  private static final int TRIAL_DIVISOR = 20;

  /**
   * A strong reference, because otherwise the logger and its level are garbage collected. Netty warns about options that unix
   * sockets do not support.
   */
  private static final Logger NETTY = Logger.getLogger("io.netty");

  @Option(names = "--only", paramLabel = "ROW", split = ",", description = "Measure these rows; --list names them")
  private Set<Row> only = EnumSet.noneOf(Row.class);

  @Option(names = "--containers", description = "Measure the rows with real containers")
  private boolean containers;

  @Option(names = "--deploys", description = "Measure the rows that compare with Docker Compose; needs docker-compose")
  private boolean deploys;

  @Option(names = "--million", description = "Measure a million tasks, too; takes minutes and 12 GiB of memory")
  private boolean million;

  @Option(names = "--teams", description = "Measure a member's calls under a policy of 20 teams beside a manager without one")
  private boolean teams;

  @Option(names = "--beside", paramLabel = "DIR",
      description = "Measure managers of another built checkout, such as the last release, in place of Docker Engines")
  private Path release;

  @Option(names = "--swarmd", paramLabel = "DIR", description = "Measure the programs of another built checkout as swarmd")
  private Path measured;

  /** The launcher has put its programs first on the path. */
  @Option(names = "--engine", paramLabel = "DIR",
      description = "Use the Docker Engine whose packages are unpacked in DIR, in place of the installed one")
  private Path engine;

  @Option(names = "--rounds", paramLabel = "N", defaultValue = "1",
      description = "Measure everything N times, on new managers each time")
  private int rounds;

  @Option(names = "--engines-failovers", paramLabel = "N", defaultValue = "3",
      description = "How often the Engines lose their leader, up to 10; each takes 10 to 20 s (default ${DEFAULT-VALUE})")
  private int engineFailovers;

  @Option(names = "--without-engines", description = "Measure swarmd alone")
  private boolean withoutEngines;

  @Option(names = "--try", description = "See whether all works, with a twentieth of all calls, tasks and workers")
  private boolean trialRun;

  @Option(names = "--json", description = "Print a JSON object for each row, with all its figures")
  private boolean json;

  @Option(names = "--list", description = "Name the rows and their goals")
  private boolean list;

  public static void main(String[] arguments) {
    NETTY.setLevel(Level.SEVERE);
    BoringSsl.use();
    Runtime.getRuntime().addShutdownHook(
        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new Compare())
        .registerConverter(Row.class, Compare::row);
  }

  private static Row row(String name) {
    return Arrays.stream(Row.values()).filter(row -> row.toString().equals(name)).findFirst()
        .orElseThrow(() -> new CommandLine.TypeConversionException("there is no row '" + name + "'; --list names them"));
  }

  /** Returns a non-zero exit code if a row could not be measured. A missed goal is not an error. */
  @Override
  public Integer call() {
    if (list) {
      Arrays.stream(Row.values()).forEach(row -> System.out.printf(
          "%-20s %-66s %s%n", row, row.description, row.goal.text(row.unit)));
      return CommandLine.ExitCode.OK;
    }
    if (rounds < 1 || engineFailovers < 0) {
      System.err.println("compare: --rounds takes a number from 1 on, --engines-failovers one from 0 on");
      return CommandLine.ExitCode.USAGE;
    }
    if (release != null && !Files.isExecutable(release.resolve("bin/swarmd"))) {
      System.err.println("compare: --beside takes a checkout of swarmd, and " + release + " has no bin/swarmd");
      return CommandLine.ExitCode.USAGE;
    }
    if (measured != null && !Files.isExecutable(measured.resolve("bin/swarmd"))) {
      System.err.println("compare: --swarmd takes a checkout of swarmd, and " + measured + " has no bin/swarmd");
      return CommandLine.ExitCode.USAGE;
    }
    if (engine != null && Stream.of("usr/sbin/dockerd", "usr/bin/dockerd").map(engine::resolve).noneMatch(Files::isExecutable)) {
      System.err.println("compare: --engine takes unpacked packages, and " + engine + " has no dockerd in usr/sbin or usr/bin");
      return CommandLine.ExitCode.USAGE;
    }
    if (containers) {
      Arrays.stream(Row.values()).filter(row -> row.needsContainers() && !row.isDeployRow()).forEach(only::add);
    }
    if (deploys) {
      Arrays.stream(Row.values()).filter(Row::isDeployRow).forEach(only::add);
    }
    if (teams) {
      Arrays.stream(Row.values()).filter(Row::isTeamsRow).forEach(only::add);
    }
    Set<Row> wanted = wanted(only, million);
    Results results = new Results();
    boolean engines = withEngines();
    if (engines) {
      (json ? System.err : System.out).println(Commands.run(List.of("dockerd", "--version")) + "\n");
    } else if (wanted.removeIf(Row::needsContainers)) {
      System.err.println("compare: the rows with containers are left out, since they need Docker Engines");
    }
    if (release == null && !DeployedStack.hasCompose() && wanted.removeIf(Row::isDeployRow)) {
      System.err.println("compare: the rows with deploys are left out, since docker-compose is not on the path");
    }
    Path root = Path.of(System.getProperty("swarmd.root", "."));
    Plan plan = new Plan(root, measured == null ? root : measured.toAbsolutePath(), release == null && engines, engineFailovers,
        trialRun ? TRIAL_DIVISOR : 1, Optional.ofNullable(release).map(Path::toAbsolutePath));
    for (int round = 0; round < rounds; round++) {
      measure(plan, wanted, results);
    }
    print(wanted.stream().map(row -> results.line(row, plan.other(row))).toList());
    return results.anyFailed() ? CommandLine.ExitCode.SOFTWARE : CommandLine.ExitCode.OK;
  }

  /** Sorted like the table. */
  static Set<Row> wanted(Set<Row> only, boolean million) {
    Set<Row> wanted = EnumSet.noneOf(Row.class);
    wanted.addAll(only);
    Arrays.stream(Row.values()).filter(row -> row.isMillionRow() ? million : only.isEmpty() && !row.isTeamsRow())
        .forEach(wanted::add);
    return wanted;
  }

  private boolean withEngines() {
    String missing = System.getProperty("engines.missing", "");
    if (!withoutEngines && !missing.isEmpty()) {
      System.err.println("compare: without Docker Engines: " + missing);
    }
    return !withoutEngines && missing.isEmpty();
  }

  private static void measure(Plan plan, Set<Row> wanted, Results results) {
    for (Subject subject : Subject.ALL) {
      Set<Row> rows = EnumSet.copyOf(subject.rows());
      rows.retainAll(wanted);
      if (!rows.isEmpty()) {
        System.err.println("compare: " + rows.stream().map(Row::toString).collect(Collectors.joining(", ")));
        subject.measure().accept(new Trial(plan, rows, results));
      }
    }
  }

  private void print(List<Line> lines) {
    if (json) {
      lines.forEach(line -> System.out.println(JsonLine.render(line)));
    } else {
      System.out.println(lines.stream().collect(Collectors.groupingBy(Line::other, TreeMap::new, Collectors.toList())).values()
          .stream().map(MarkdownTable::render).collect(Collectors.joining("\n\n")));
    }
  }

  /** Writes a JSON object for each row, with all results. */
  static final class JsonLine {

    private JsonLine() {}

    static String render(Line line) {
      List<String> members = new ArrayList<>(List.of("\"row\":\"" + line.row() + "\""));
      for (Side side : Side.values()) {
        String name = side.name().toLowerCase(Locale.ROOT);
        if (line.samples().containsKey(side)) {
          members.add("\"" + name + "\":" + line.samples().get(side).stream().map(JsonLine::number)
              .collect(Collectors.joining(",", "[", "]")));
        }
        if (line.failures().containsKey(side)) {
          members.add("\"" + name + "_failed\":\"" + escaped(line.failures().get(side)) + "\"");
        }
      }
      line.timesAsFast().ifPresent(ratio -> members.add("\"times_as_fast\":" + number(ratio)));
      members.add("\"goal_missed\":" + line.missed());
      members.add("\"other_cores\":" + number(line.otherCores()));
      return members.stream().collect(Collectors.joining(",", "{", "}"));
    }

    private static String number(double value) {
      return String.format(Locale.ROOT, "%.3f", value);
    }

    private static String escaped(String text) {
      return text.replaceAll("\\s+", " ").replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", "");
    }
  }

  /** Writes a Markdown table. Results that miss their goal are bold. */
  static final class MarkdownTable {

    private static final int REASON_LENGTH = 120;

    private MarkdownTable() {}

    static String render(List<Line> lines) {
      Line first = lines.getFirst();
      String head = """
          | | %s | %s | Times as fast | Goal | Cores other programs used |
          |---|---|---|---|---|---|
          """.formatted(first.row().isTeamsRow() ? "20 teams, as a member" : Side.SWARMD.title, first.other().title);
      return lines.stream().map(MarkdownTable::render).collect(Collectors.joining("\n", head, ""));
    }

    private static String render(Line line) {
      boolean ofRatio = line.goal() instanceof Goal.TimesAsFast;
      String ours = side(line, Side.SWARMD);
      String ratio = ofRatio && line.timesAsFast().isPresent()
          ? String.format(Locale.ROOT, "%.2f x", line.timesAsFast().getAsDouble()) : "";
      return Stream.of(line.row().description,
              line.missed() && !ofRatio ? bold(ours) : ours,
              side(line, line.other()),
              line.missed() && ofRatio ? bold(ratio) : ratio,
              line.goal().text(line.row().unit),
              line.samples().isEmpty() ? "" : String.format(Locale.ROOT, "%.2f", line.otherCores()))
          .collect(Collectors.joining(" | ", "| ", " |"));
    }

    private static String side(Line line, Side side) {
      OptionalDouble median = line.median(side);
      String figure = median.isPresent() ? line.row().unit.text(median.getAsDouble()) : "";
      String failure = line.failures().get(side);
      return failure == null ? figure : (figure + " failed: " + oneCell(failure)).strip();
    }

    private static String oneCell(String reason) {
      String plain = reason.replaceAll("\\s+", " ").replace('|', '/');
      return plain.length() <= REASON_LENGTH ? plain : plain.substring(0, REASON_LENGTH) + "...";
    }

    private static String bold(String text) {
      return "**" + text + "**";
    }
  }
}
