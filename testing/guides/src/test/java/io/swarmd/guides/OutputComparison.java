package io.swarmd.guides;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Compares output with the page. It ignores what differs in each run: ids, tokens, times, the nodes of tasks, the size of the
 * machine, progress messages, and column widths. In a page, a line {@code ...} matches any lines, and {@code ...} within a line
 * matches any text. Lists may have another order, because they are sorted by id.
 */
final class OutputComparison {

  static final String GAP = "...";
  /** Replacements for text that varies, applied in this order. */
  private static final List<Map.Entry<Pattern, String>> CHANCE = List.of(
      Map.entry(Pattern.compile("(SWMTKN|SWMKEY)-[-+/A-Za-z0-9]+(\\.\\.\\.)?"), "$1"),
      Map.entry(Pattern.compile("\\b[0-9a-z]{25}\\b"), "ID"),
      Map.entry(Pattern.compile("\\b[0-9a-z]{12}\\b"), "ID"),
      Map.entry(Pattern.compile("\\w{3} \\w{3} [ \\d]\\d \\d\\d:\\d\\d:\\d\\d UTC \\d{4}"), "TIME"),
      Map.entry(Pattern.compile("\\b\\d+\\.\\d+\\.(\\d{8}\\.\\d{6}|0-SNAPSHOT)\\b"), "VERSION"),
      Map.entry(Pattern.compile("\\b\\d+\\.\\d+\\.\\d+\\+dfsg\\d+\\b"), "ENGINE"),
      Map.entry(Pattern.compile("\\b10\\.0\\.\\d+\\.\\d+\\b"), "ADDRESS"),
      Map.entry(Pattern.compile("\\bUp ((\\d+|About an?|Less than a) \\w+)"), "UP"),
      Map.entry(Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[0-9:.]+Z"), "TIME"),
      Map.entry(Pattern.compile("\\bnow\\b|\\b\\d+ (second|minute)s? ago\\b"), "AGO"),
      Map.entry(Pattern.compile("\\b[mw][1-4]\\b"), "NODE"),
      // A new leader does not know at once which of the two applies.
      Map.entry(Pattern.compile("\\b(UNKNOWN|DOWN)(?= +ACTIVE)"), "AWAY"),
      Map.entry(Pattern.compile("\\b[\\d.]+ GiB"), "MEMORY"),
      // What a task uses, as measured.
      Map.entry(Pattern.compile("\\b\\d+\\.\\d%"), "CPU"),
      Map.entry(Pattern.compile("\\b\\d[\\d.]* [KM]iB(?= of \\d+ MiB)"), "MEMORY"),
      Map.entry(Pattern.compile("\\b\\d[\\d.]* ms\\b"), "NUMBER ms"),
      Map.entry(Pattern.compile("(CPUs +: |of )\\d+\\b"), "$1NUMBER"),
      Map.entry(Pattern.compile("\\bversion \\d+\\b"), "version NUMBER"),
      Map.entry(Pattern.compile("\\b\\d+ (objects|bytes)\\b"), "NUMBER $1"),
      Map.entry(Pattern.compile("sha256:[0-9a-f]{64}"), "DIGEST"),
      Map.entry(Pattern.compile("\\b[0-9a-f]{64}\\b"), "CONTAINER"),
      Map.entry(Pattern.compile("-{2,}(?= |$)"), "--"),
      Map.entry(Pattern.compile("\\s+"), " "));

  private OutputComparison() {}

  static boolean alike(List<String> shown, List<String> printed) {
    List<String> expected = shown.stream().filter(line -> !isProgress(line)).map(OutputComparison::withoutChance).toList();
    List<String> actual = printed.stream().filter(line -> !isProgress(line)).map(OutputComparison::withoutChance).toList();
    return (hasError(expected) || !hasError(actual)) && (inOrder(expected, actual) || inAnyOrder(expected, actual));
  }

  /** A gap must not hide that a command failed: the next page would begin with another swarm than it expects. */
  private static boolean hasError(List<String> lines) {
    return lines.stream().anyMatch(line -> line.startsWith("Error: ") || line.startsWith("Error response from daemon"));
  }

  /** Whether the line shows progress, which depends on the time of the query. */
  private static boolean isProgress(String line) {
    return line.startsWith("overall progress: ") || line.startsWith("job progress: ")
        || line.startsWith("rotated TLS certificates: ");
  }

  private static String withoutChance(String line) {
    String plain = line;
    for (Map.Entry<Pattern, String> kind : CHANCE) {
      plain = kind.getKey().matcher(plain).replaceAll(kind.getValue());
    }
    return plain.strip();
  }

  private static boolean inOrder(List<String> expected, List<String> actual) {
    if (expected.isEmpty()) {
      return actual.isEmpty();
    }
    List<String> rest = expected.subList(1, expected.size());
    if (expected.getFirst().equals(GAP)) {
      return IntStream.rangeClosed(0, actual.size())
          .anyMatch(skipped -> inOrder(rest, actual.subList(skipped, actual.size())));
    }
    return !actual.isEmpty() && alike(expected.getFirst(), actual.getFirst())
        && inOrder(rest, actual.subList(1, actual.size()));
  }

  private static boolean inAnyOrder(List<String> expected, List<String> actual) {
    List<String> left = new ArrayList<>(actual);
    for (String line : expected) {
      if (!line.equals(GAP)) {
        int found = IntStream.range(0, left.size()).filter(at -> alike(line, left.get(at))).findFirst()
            .orElse(-1);
        if (found < 0) {
          return false;
        }
        left.remove(found);
      }
    }
    return left.isEmpty() || expected.contains(GAP);
  }

  private static boolean alike(String expected, String actual) {
    String pattern = Pattern.quote(expected).replace(GAP, "\\E.*\\Q");
    return expected.contains(GAP) ? actual.matches(pattern) : expected.equals(actual);
  }
}
