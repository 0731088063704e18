package io.swarmd.compose.problem;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;

/** Collects problems, so that users see all of them at once. */
public final class Report {

  private static final long MAX_MEBIBYTES = 64;

  private long size;
  private final SequencedSet<Problem> errors = new LinkedHashSet<>();
  private final SequencedSet<Problem> warnings = new LinkedHashSet<>();
  /** By file. */
  private final SequencedMap<String, Unset> unset = new LinkedHashMap<>();

  /**
   * Variables that a file uses, and that are not set. Many files have dozens, so they share a warning.
   *
   * @param place of the first
   */
  private record Unset(Place place, SequencedSet<String> names) {}

  /**
   * Counts the expanded size of the files. Aliases, variables, includes and shared files multiply each other, so they share one
   * limit.
   *
   * @throws ComposeException if the limit is exceeded
   */
  public void count(Place place, long characters) {
    size += characters;
    if (size > MAX_MEBIBYTES << 20) {
      throw new ComposeException(new Problem(place, "",
          "aliases, variables and included files expand to more than " + MAX_MEBIBYTES + " MiB in this project"));
    }
  }

  public void error(Problem problem) {
    errors.add(problem);
  }

  public void warn(Problem problem) {
    warnings.add(problem);
  }

  public void unset(Place place, String variable) {
    unset.computeIfAbsent(place.file(), _ -> new Unset(place, new LinkedHashSet<>())).names.add(variable);
  }

  public List<Problem> warnings() {
    List<Problem> all = new ArrayList<>(warnings);
    unset.values().forEach(of -> all.add(
        new Problem(of.place, "", "unset variables default to an empty string: " + String.join(", ", of.names))));
    return List.copyOf(all);
  }

  /** @throws ComposeException if there were errors, sorted by file and line */
  public void check() {
    if (!errors.isEmpty()) {
      List<String> files = errors.stream().map(error -> error.place().file()).distinct().toList();
      throw new ComposeException(errors.stream().sorted(Comparator.<Problem>comparingInt(
          error -> files.indexOf(error.place().file())).thenComparingInt(error -> error.place().line())).toList(), List.of());
    }
  }
}
