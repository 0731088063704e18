package io.swarmd.model.schedule;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;

/** Finds the times that match cron fields in a time zone, across daylight saving changes. Pure. */
final class CronCalendar {

  private CronCalendar() {}

  static Optional<Instant> next(CronFields fields, ZoneId zone, Instant after) {
    Instant earliest = after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    return fields.everyHour() ? inRealTime(fields, zone.getRules(), earliest) : oncePerDay(fields, zone.getRules(), earliest);
  }

  /** Schedules of every hour or more often: they run in a repeated hour, too. */
  private static Optional<Instant> inRealTime(CronFields fields, ZoneRules rules, Instant earliest) {
    Instant from = earliest;
    while (true) {
      ZoneOffset offset = rules.getOffset(from);
      Optional<Instant> found = fields.from(LocalDateTime.ofInstant(from, offset)).map(time -> time.toInstant(offset));
      ZoneOffsetTransition change = rules.nextTransition(from);
      if (change == null || found.isEmpty() || found.get().isBefore(change.getInstant())) {
        return found;
      }
      from = change.getInstant();
    }
  }

  /** Schedules of fixed hours: a skipped time comes at the end of the gap, a repeated one counts the first time. */
  private static Optional<Instant> oncePerDay(CronFields fields, ZoneRules rules, Instant earliest) {
    LocalDateTime local = LocalDateTime.ofInstant(earliest, rules.getOffset(earliest));
    ZoneOffsetTransition repeated = rules.getTransition(local);
    if (repeated != null && repeated.isOverlap() && !earliest.isBefore(repeated.getInstant())) {
      return fields.from(repeated.getDateTimeBefore()).map(time -> instant(time, rules));
    }
    ZoneOffsetTransition last = rules.previousTransition(earliest.plusNanos(1));
    if (last != null && last.isGap() && last.getInstant().equals(earliest)) {
      // A skipped time fires now.
      local = last.getDateTimeBefore();
    }
    return fields.from(local).map(time -> instant(time, rules));
  }

  private static Instant instant(LocalDateTime time, ZoneRules rules) {
    ZoneOffsetTransition change = rules.getTransition(time);
    return change != null && change.isGap() ? change.getInstant()
        : time.toInstant(change == null ? rules.getOffset(time) : change.getOffsetBefore());
  }
}
