package io.swarmd.model.backup;

import io.swarmd.api.v1.BackupSnapshot;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups the backups of a stack's data by the operation that created them, and chooses those to restore. Pure. */
public final class RestorePoints {

  /** The backup of one volume or directory. */
  public record Located(String target, BackupSnapshot backup) {

    public String name() {
      return backup.getHost();
    }

    public Instant time() {
      return SnapshotTags.time(backup);
    }
  }

  /**
   * What one operation has saved.
   *
   * @param missing the data that belongs to it, and that it lacks
   * @param others the rest of the stack's data at that time
   */
  public record Point(Map<String, Located> data, Set<String> missing, Set<String> others) {

    public Located last() {
      return Collections.max(data.values(), Comparator.comparing(Located::time));
    }
  }

  private final String stack;
  private final Map<String, String> schedules;
  /** By name, and then by target. */
  private final Map<String, Map<String, SnapshotHistory>> histories = new TreeMap<>();

  /**
   * @param stack empty for data outside of stacks
   * @param schedules by the name of the stack's current data
   * @param repositories by target, as {@link DataSnapshots#expand} returns them
   */
  public RestorePoints(String stack, String swarmId, Map<String, String> schedules,
      Map<String, List<BackupSnapshot>> repositories) {
    this.stack = stack;
    this.schedules = schedules;
    repositories.forEach((target, repository) -> SnapshotHistory.byName(swarmId, repository).forEach((name, history) -> {
      boolean wasInStack = !stack.isEmpty() && history.selectable().stream().map(SnapshotTags::stack).anyMatch(stack::equals);
      if (schedules.containsKey(name) || wasInStack) {
        histories.computeIfAbsent(name, _ -> new TreeMap<>()).put(target, history);
      }
    }));
  }

  public SnapshotHistory history(Located backup) {
    return histories.get(backup.name()).get(backup.target());
  }

  private Stream<Located> backups(String name, Function<SnapshotHistory, List<BackupSnapshot>> which) {
    return histories.getOrDefault(name, Map.of()).entrySet().stream()
        .flatMap(target -> which.apply(target.getValue()).stream().map(backup -> new Located(target.getKey(), backup)));
  }

  /** Also a dump, and one that has failed its test. */
  public Optional<Located> newest(String name, Optional<Instant> at) {
    return backups(name, history -> upTo(at, history.selectable())).max(Comparator.comparing(Located::time));
  }

  /** Users read and type whole seconds. */
  private static List<BackupSnapshot> upTo(Optional<Instant> at, List<BackupSnapshot> backups) {
    return backups.stream().filter(backup -> at.isEmpty() || backup.getTime().getSeconds() <= at.get().getEpochSecond()).toList();
  }

  /** The oldest first. */
  public List<Point> all() {
    return points(SnapshotHistory::selectable);
  }

  private List<Point> points(Function<SnapshotHistory, List<BackupSnapshot>> which) {
    Map<String, Map<String, Located>> runs = new TreeMap<>();
    histories.keySet().stream().flatMap(name -> backups(name, which)).filter(each -> !SnapshotTags.isDump(each.backup()))
        .forEach(each -> runs.computeIfAbsent(runOf(each.backup()), _ -> new TreeMap<>()).put(each.name(), each));
    return runs.values().stream().map(this::point).sorted(Comparator.comparing(point -> point.last().time())).toList();
  }

  private static String runOf(BackupSnapshot backup) {
    String run = SnapshotTags.run(backup);
    return SnapshotTags.swarm(backup) + " " + (run.isEmpty() ? backup.getId() : run);
  }

  private Point point(Map<String, Located> data) {
    Set<String> missing = new TreeSet<>();
    Set<String> others = new TreeSet<>();
    for (Located part : data.values()) {
      if (DataSnapshots.hasManifest(part.backup())) {
        missing.addAll(DataSnapshots.with(part.backup()));
        others.addAll(DataSnapshots.others(part.backup()));
      } else {
        // It does not name the other data, so today's settings have to do.
        schedules.keySet().stream().filter(name -> schedules.get(name).equals(schedules.get(part.name()))).forEach(missing::add);
        others.addAll(schedules.isEmpty() ? histories.keySet() : schedules.keySet());
      }
    }
    missing.removeAll(data.keySet());
    others.removeAll(data.keySet());
    return new Point(data, missing, others);
  }

  /**
   * Returns the stack's data by name: that of the newest whole point, or if there is none, the newest of each. Data without a
   * backup of its files has no value.
   *
   * @param at empty for the latest that a failed test has not put in doubt
   */
  public Map<String, Optional<Located>> choose(Optional<Instant> at) {
    List<Point> points = points(history -> at.isEmpty() ? history.trusted() : upTo(at, history.selectable())).reversed();
    Set<String> restorable = histories.keySet().stream()
        .filter(name -> newest(name, at).filter(last -> !SnapshotTags.isDump(last.backup())).isPresent())
        .collect(Collectors.toSet());
    // Data that has left the stack has later backups, which say nothing about the stack.
    Comparator<Point> ownFirst = Comparator.comparing(point -> !SnapshotTags.stack(point.last().backup()).equals(stack));
    List<Point> wholeFirst =
        points.stream().sorted(ownFirst.thenComparing(point -> !Collections.disjoint(point.missing(), restorable))).toList();
    Set<String> names = new TreeSet<>(wholeFirst.isEmpty() ? schedules.keySet() : Set.of());
    wholeFirst.stream().limit(1)
        .forEach(point -> Stream.of(point.data().keySet(), point.missing(), point.others()).forEach(names::addAll));
    Map<String, Optional<Located>> chosen = new TreeMap<>();
    for (String name : names) {
      Stream<Point> candidates = restorable.contains(name) ? wholeFirst.stream() : Stream.empty();
      chosen.put(name, candidates.flatMap(point -> Stream.ofNullable(point.data().get(name))).findFirst());
    }
    return chosen;
  }
}
