package io.swarmd.model.schedule;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cron expression, parsed as third-party schedulers for swarm mode parse it: {@code 0 3 * * *}, with seconds in front if there
 * are six fields, {@code @daily}, {@code @every 1h30m}, {@code CRON_TZ=Europe/Berlin 0 3 * * *}.
 */
public final class Cron {

  private static final Map<String, String> NAMED = Map.of(
      "@yearly", "0 0 1 1 *", "@annually", "0 0 1 1 *", "@monthly", "0 0 1 * *", "@weekly", "0 0 * * 0",
      "@daily", "0 0 * * *", "@midnight", "0 0 * * *", "@hourly", "0 * * * *");
  private static final int MAX_LENGTH = 1000;
  private static final Pattern ZONE = Pattern.compile("(?:CRON_)?TZ=(\\S*)\\s+(.*)");
  private static final Pattern EVERY = Pattern.compile("@every\\s+(.*)");
  private static final Pattern SPAN = Pattern.compile("(\\d+h)?(\\d+m)?(\\d+s)?");

  private sealed interface Times {

    record Calendar(CronFields fields, ZoneId zone) implements Times {}

    record Interval(Duration length) implements Times {}
  }

  private final Times times;

  private Cron(Times times) {
    this.times = times;
  }

  /**
   * Reads an expression.
   *
   * @param zone of an expression that does not name its own
   * @throws InvalidScheduleException with the reason, also if no such time will ever come
   */
  public static Cron parse(String expression, ZoneId zone) {
    String text = expression.strip();
    if (text.length() > MAX_LENGTH) {
      throw new InvalidScheduleException("it is longer than " + MAX_LENGTH + " characters");
    }
    Matcher withZone = ZONE.matcher(text);
    if (withZone.matches()) {
      if (ZONE.matcher(withZone.group(2)).matches()) {
        throw new InvalidScheduleException("it names more than one time zone");
      }
      return parse(withZone.group(2), zone(withZone.group(1)));
    }
    Matcher every = EVERY.matcher(text);
    if (every.matches()) {
      return new Cron(new Times.Interval(parseDuration(every.group(1))));
    }
    if (text.startsWith("@") && !NAMED.containsKey(text.toLowerCase(Locale.ROOT))) {
      throw new InvalidScheduleException(
          "'" + text + "' is not one of @yearly, @monthly, @weekly, @daily, @hourly or @every 1h30m");
    }
    return new Cron(new Times.Calendar(CronFields.parse(NAMED.getOrDefault(text.toLowerCase(Locale.ROOT), text)), zone));
  }

  /** @throws InvalidScheduleException if there is no such time zone */
  public static ZoneId zone(String name) {
    try {
      return ZoneId.of(name);
    } catch (DateTimeException unknown) {
      throw new InvalidScheduleException("'" + name + "' is not a time zone: write one such as Europe/Berlin or UTC");
    }
  }

  /** Parses a duration such as {@code 1h30m}, of at least a second. */
  public static Duration parseDuration(String text) {
    String span = text.strip();
    try {
      if (!span.isEmpty() && SPAN.matcher(span).matches()) {
        Duration length = Duration.parse("PT" + span.toUpperCase(Locale.ROOT));
        if (length.isPositive() && length.toDays() < 366_000) {
          return length;
        }
      }
    } catch (DateTimeParseException tooLong) {
      // The number is too large.
    }
    throw new InvalidScheduleException("'" + span + "' is not a duration: write one such as 90s, 10m or 1h30m");
  }

  /**
   * The first time after this one; empty if it lies beyond the calendar.
   *
   * @param since when the schedule was set: intervals count from there
   */
  public Optional<Instant> next(Instant after, Instant since) {
    return switch (times) {
      case Times.Calendar(CronFields fields, ZoneId zone) -> CronCalendar.next(fields, zone, after);
      case Times.Interval(Duration length) -> {
        Instant start = since.truncatedTo(ChronoUnit.SECONDS);
        long passed = after.isBefore(start) ? 0 : Duration.between(start, after).dividedBy(length);
        yield Optional.of(start.plus(length.multipliedBy(passed + 1)));
      }
    };
  }

  /** The last time after the first and not after the second moment. */
  public Optional<Instant> latest(Instant after, Instant until, Instant since) {
    Optional<Instant> found = next(after, since).filter(first -> !first.isAfter(until));
    long low = after.getEpochSecond();
    long high = until.getEpochSecond();
    // The next time is monotonic, so a binary search finds the last one, however many there are.
    while (found.isPresent() && high - low > 1) {
      long middle = low + (high - low) / 2;
      Optional<Instant> later = next(Instant.ofEpochSecond(middle), since).filter(next -> !next.isAfter(until));
      if (later.isPresent()) {
        found = later;
        low = middle;
      } else {
        high = middle;
      }
    }
    return found;
  }
}
