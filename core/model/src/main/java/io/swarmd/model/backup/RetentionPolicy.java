package io.swarmd.model.backup;

import static io.swarmd.model.backup.SnapshotTags.time;

import io.swarmd.api.v1.BackupSnapshot;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@link BackupLabels#KEEP}, with the meaning of restic's options, in UTC. Pure.
 *
 * @param counts by unit; the empty unit counts the most recent backups
 */
record RetentionPolicy(Map<String, Integer> counts) {

  private static final Pattern COUNT = Pattern.compile("([1-9]\\d{0,4})([hdwmy]?)");
  private static final Duration RECENT = Duration.ofDays(1);

  /** Empty if the text is invalid or empty. */
  static Optional<RetentionPolicy> parse(String text) {
    Map<String, Integer> counts = new HashMap<>();
    for (String part : text.split("[,\\s]+", -1)) {
      Matcher count = COUNT.matcher(part);
      if (!count.matches() || counts.put(count.group(2), Integer.valueOf(count.group(1))) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(new RetentionPolicy(Map.copyOf(counts)));
  }

  /** @param backups the oldest first */
  List<BackupSnapshot> expired(List<BackupSnapshot> backups) {
    Set<BackupSnapshot> kept = new HashSet<>();
    counts.forEach((unit, count) -> {
      Map<String, BackupSnapshot> lastOfPeriod = new LinkedHashMap<>();
      backups.reversed().forEach(backup -> lastOfPeriod.putIfAbsent(period(unit, backup), backup));
      lastOfPeriod.values().stream().limit(count).forEach(kept::add);
    });
    return backups.stream().filter(backup -> !kept.contains(backup) && !isRecent(backup, backups.getLast())).toList();
  }

  /** Without this rule, a manual backup after an incident would replace that night's good one as the last of its day. */
  private boolean isRecent(BackupSnapshot backup, BackupSnapshot newest) {
    return !counts.containsKey("") && time(backup).isAfter(time(newest).minus(RECENT));
  }

  private static String period(String unit, BackupSnapshot backup) {
    LocalDate day = LocalDate.ofInstant(time(backup), ZoneOffset.UTC);
    return switch (unit) {
      case "h" -> time(backup).truncatedTo(ChronoUnit.HOURS).toString();
      case "d" -> day.toString();
      case "w" -> day.with(DayOfWeek.MONDAY).toString();
      case "m" -> day.withDayOfMonth(1).toString();
      case "y" -> day.withDayOfYear(1).toString();
      default -> backup.getId();
    };
  }
}
