package io.swarmd.model.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fields of a cron expression, each as a bit set. It ignores daylight saving time.
 *
 * @param eitherDay whether days of the month and of the week are both restricted: a day then needs to fit one of them
 */
record CronFields(long seconds, long minutes, long hours, long days, long months, long weekdays, boolean eitherDay) {

  /** February 29th may be eight years away. */
  private static final int YEARS = 9;

  private static final Pattern PART = Pattern.compile("(\\*|\\?|[a-z0-9]+)(?:-([a-z0-9]+))?(?:/(\\d{1,4}))?");

  /** The valid values of a field. */
  private enum Field {
    SECONDS(0, 59), MINUTES(0, 59), HOURS(0, 23), DAYS(1, 31),
    MONTHS(1, 12, "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"),
    /** 7 is Sunday, too. */
    WEEKDAYS(0, 7, "sun", "mon", "tue", "wed", "thu", "fri", "sat");

    final int first;
    final int last;
    final List<String> names;

    Field(int first, int last, String... names) {
      this.first = first;
      this.last = last;
      this.names = List.of(names);
    }

    String text() {
      return switch (this) {
        case DAYS -> "days of the month";
        case WEEKDAYS -> "days of the week";
        default -> name().toLowerCase(Locale.ROOT);
      };
    }

    long parse(String text) {
      long bits = 0;
      for (String part : text.toLowerCase(Locale.ROOT).split(",", -1)) {
        bits |= parsePart(part);
      }
      return bits;
    }

    private long parsePart(String part) {
      Matcher match = PART.matcher(part);
      if (!match.matches()) {
        throw invalid("'" + part + "'");
      }
      boolean any = isAny(match.group(1));
      if (any && match.group(2) != null) {
        throw invalid("'" + part + "'");
      }
      int step = match.group(3) == null ? 1 : Integer.parseInt(match.group(3));
      int from = any ? first : value(match.group(1));
      int to = match.group(2) != null ? value(match.group(2)) : any || match.group(3) != null ? maxValue() : from;
      if (from > to || step == 0) {
        throw new InvalidScheduleException(
            "'" + part + "' in the " + text() + (step == 0 ? " has the step 0" : " ends before it begins"));
      }
      long bits = 0;
      for (int value = from; value <= to; value += step) {
        bits |= 1L << value;
      }
      return bits;
    }

    private int maxValue() {
      return this == WEEKDAYS ? 6 : last;
    }

    private int value(String text) {
      int named = names.indexOf(text);
      if (named >= 0) {
        return first + named;
      }
      int value = text.matches("\\d{1,4}") ? Integer.parseInt(text) : -1;
      if (value < first || value > last) {
        throw invalid("'" + text + "'");
      }
      return value;
    }

    private InvalidScheduleException invalid(String what) {
      return new InvalidScheduleException(what + " is not in the " + text() + ", " + first + " to " + last
          + (names.isEmpty() ? "" : " or " + names.getFirst() + " to " + names.getLast()));
    }

    private static boolean isAny(String text) {
      return text.equals("*") || text.equals("?");
    }
  }

  /** @throws InvalidScheduleException with the reason, also if no such day exists */
  static CronFields parse(String expression) {
    List<String> words = List.of(expression.strip().split("\\s+"));
    if (words.size() != 5 && words.size() != 6) {
      throw new InvalidScheduleException("'" + expression
          + "' does not have 5 fields: write minute, hour, day, month and weekday, such as '0 3 * * *'");
    }
    boolean withSeconds = words.size() == 6;
    List<String> five = withSeconds ? words.subList(1, 6) : words;
    long weekdays = Field.WEEKDAYS.parse(five.get(4));
    CronFields fields = new CronFields(withSeconds ? Field.SECONDS.parse(words.getFirst()) : 1, Field.MINUTES.parse(five.get(0)),
        Field.HOURS.parse(five.get(1)), Field.DAYS.parse(five.get(2)), Field.MONTHS.parse(five.get(3)),
        weekdays | weekdays >> 7 & 1, restricted(five.get(2)) && restricted(five.get(4)));
    if (fields.from(LocalDateTime.of(2000, 1, 1, 0, 0)).isEmpty()) {
      throw new InvalidScheduleException("'" + expression + "' never fires: no such day exists");
    }
    return fields;
  }

  private static boolean restricted(String days) {
    return List.of(days.split(",")).stream().noneMatch(part -> part.matches("[*?](/1)?"));
  }

  boolean everyHour() {
    return hours == (1L << 24) - 1;
  }

  /** The first time that is not before this one, which has whole seconds. */
  Optional<LocalDateTime> from(LocalDateTime earliest) {
    LocalDate day = earliest.toLocalDate();
    Optional<LocalTime> time = matchesDay(day) ? from(earliest.toLocalTime()) : Optional.empty();
    if (time.isPresent()) {
      return Optional.of(day.atTime(time.get()));
    }
    LocalDate end = day.plusYears(YEARS);
    day = day.plusDays(1);
    while (day.isBefore(end)) {
      if (!has(months, day.getMonthValue())) {
        day = day.withDayOfMonth(1).plusMonths(1);
      } else if (matchesDay(day)) {
        return Optional.of(day.atTime(from(LocalTime.MIDNIGHT).orElseThrow()));
      } else {
        day = day.plusDays(1);
      }
    }
    return Optional.empty();
  }

  private boolean matchesDay(LocalDate day) {
    boolean ofMonth = has(days, day.getDayOfMonth());
    boolean ofWeek = has(weekdays, day.getDayOfWeek().getValue() % 7);
    return has(months, day.getMonthValue()) && (eitherDay ? ofMonth || ofWeek : ofMonth && ofWeek);
  }

  private Optional<LocalTime> from(LocalTime earliest) {
    int hour = earliest.getHour();
    int minute = earliest.getMinute();
    int second = next(seconds, earliest.getSecond());
    if (second < 0) {
      minute++;
    }
    minute = has(hours, hour) ? next(minutes, minute) : -1;
    if (minute < 0) {
      hour = next(hours, hour + 1);
    }
    if (hour < 0) {
      return Optional.empty();
    }
    boolean sameMinute = hour == earliest.getHour() && minute == earliest.getMinute();
    return Optional.of(LocalTime.of(hour, minute < 0 ? next(minutes, 0) : minute, sameMinute ? second : next(seconds, 0)));
  }

  private static boolean has(long bits, int value) {
    return (bits >> value & 1) == 1;
  }

  /** The smallest value in the set from this one on; -1 if there is none. */
  private static int next(long bits, int from) {
    long left = from > 63 ? 0 : bits >>> from << from;
    return left == 0 ? -1 : Long.numberOfTrailingZeros(left);
  }
}
