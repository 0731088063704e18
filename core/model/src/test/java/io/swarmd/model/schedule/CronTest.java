package io.swarmd.model.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronTest {

  private static final Instant SINCE = Instant.parse("2026-01-01T00:00:00.5Z");

  @ParameterizedTest
  @Tag("automation-8")
  @CsvSource(delimiter = '|', textBlock = """
      30 2 * * *                  | Europe/Berlin       | 2026-03-28T12:00+01:00 | 2026-03-29T03:00+02:00 | 2026-03-30T02:30+02:00
      30 2 * * *                  | Europe/Berlin       | 2026-10-24T12:00+02:00 | 2026-10-25T02:30+02:00 | 2026-10-26T02:30+01:00
      */20 2 * * *                | Europe/Berlin       | 2026-03-28T12:00+01:00 | 2026-03-29T03:00+02:00 | 2026-03-30T02:00+02:00
      */20 2 * * *                | Europe/Berlin       | 2026-10-25T02:30+02:00 | 2026-10-25T02:40+02:00 | 2026-10-26T02:00+01:00
      */30 * * * *                | Europe/Berlin       | 2026-03-29T01:15+01:00 | 2026-03-29T01:30+01:00 | 2026-03-29T03:00+02:00
      30 * * * *                  | Europe/Berlin       | 2026-10-25T02:00+02:00 | 2026-10-25T02:30+02:00 | 2026-10-25T02:30+01:00
      0 1 * * *                   | Australia/Lord_Howe | 2026-04-04T12:00+11:00 | 2026-04-05T01:00+11:00 | 2026-04-06T01:00+10:30
      45 1 * * *                  | Australia/Lord_Howe | 2026-04-04T12:00+11:00 | 2026-04-05T01:45+11:00 | 2026-04-06T01:45+10:30
      0 0 13 * 5                  | UTC                 | 2026-11-01T00:00Z      | 2026-11-06T00:00Z      | 2026-11-13T00:00Z
      0 0 */2 * 5                 | UTC                 | 2026-11-01T00:00Z      | 2026-11-03T00:00Z      | 2026-11-05T00:00Z
      0 0 13 * ?                  | UTC                 | 2026-11-01T00:00Z      | 2026-11-13T00:00Z      | 2026-12-13T00:00Z
      0 0 29 2 *                  | UTC                 | 2096-03-01T00:00Z      | 2104-02-29T00:00Z      | 2108-02-29T00:00Z
      5/20 8-10/2 * JAN,jul Mon   | UTC                 | 2026-07-01T00:00Z      | 2026-07-06T08:05Z      | 2026-07-06T08:25Z
      0 12 * * 7                  | UTC                 | 2026-12-22T00:00Z      | 2026-12-27T12:00Z      | 2027-01-03T12:00Z
      0 12 * * SUN-TUE            | UTC                 | 2026-12-22T13:00Z      | 2026-12-27T12:00Z      | 2026-12-28T12:00Z
      */15 30 23 31 12 *          | UTC                 | 2026-12-31T23:30:40Z   | 2026-12-31T23:30:45Z   | 2027-12-31T23:30:00Z
      @daily                      | Europe/Berlin       | 2026-12-22T12:00+01:00 | 2026-12-23T00:00+01:00 | 2026-12-24T00:00+01:00
      @every 1h30m                | Europe/Berlin       | 2026-01-01T01:00Z      | 2026-01-01T01:30Z      | 2026-01-01T03:00Z
      CRON_TZ=Asia/Tokyo 0 3 * * * | UTC                | 2026-12-22T12:00Z      | 2026-12-22T18:00Z      | 2026-12-23T18:00Z
      """)
  void findsTheNextTwoTimes(String expression, String zone, OffsetDateTime after, OffsetDateTime first, OffsetDateTime second) {
    Cron cron = Cron.parse(expression, ZoneId.of(zone));
    assertThat(cron.next(after.toInstant(), SINCE)).contains(first.toInstant());
    assertThat(cron.next(first.toInstant(), SINCE)).contains(second.toInstant());
    assertThat(cron.next(first.toInstant().minusMillis(1), SINCE)).contains(first.toInstant());
  }

  @ParameterizedTest
  @Tag("automation-9")
  @CsvSource(delimiter = '|', textBlock = """
      60 * * * *    | '60' is not in the minutes, 0 to 59
      0 0 30 2 *    | '0 0 30 2 *' never fires: no such day exists
      0 0 * * FOO   | 'foo' is not in the days of the week, 0 to 7 or sun to sat
      0 0 * 13 *    | '13' is not in the months, 1 to 12 or jan to dec
      0 5-3 * * *   | '5-3' in the hours ends before it begins
      */0 * * * *   | '*/0' in the minutes has the step 0
      0 3 * *       | '0 3 * *' does not have 5 fields: write minute, hour, day, month and weekday, such as '0 3 * * *'
      1,,2 * * * *  | '' is not in the minutes, 0 to 59
      @often        | '@often' is not one of @yearly, @monthly, @weekly, @daily, @hourly or @every 1h30m
      @every soon   | 'soon' is not a duration: write one such as 90s, 10m or 1h30m
      @every 0s     | '0s' is not a duration: write one such as 90s, 10m or 1h30m
      TZ=Moon 0 3 * * * | 'Moon' is not a time zone: write one such as Europe/Berlin or UTC
      """)
  void rejectsWithReason(String expression, String reason) {
    assertThatThrownBy(() -> Cron.parse(expression, ZoneOffset.UTC)).isInstanceOf(InvalidScheduleException.class)
        .hasMessage(reason);
  }

  @Property(tries = 60)
  void aDailyScheduleRunsOnceADayInEveryZone(@ForAll("zones") ZoneId zone, @ForAll @IntRange(max = 23) int hour,
      @ForAll @IntRange(max = 59) int minute) {
    Cron cron = Cron.parse(minute + " " + hour + " * * *", zone);
    LocalDate first = LocalDate.of(2024, 1, 1);
    Instant now = first.atStartOfDay(zone).toInstant().minusSeconds(1);
    for (LocalDate day = first; day.isBefore(first.plusYears(4)); day = day.plusDays(1)) {
      now = cron.next(now, SINCE).orElseThrow();
      assertThat(now.atZone(zone).toLocalDate()).isEqualTo(day);
    }
  }

  /** Compares with a scan of all minutes, without clock changes. */
  @Property(tries = 300)
  @net.jqwik.api.Tag("longer")
  void findsTheFirstMinuteThatFits(@ForAll("fields") List<Set<Integer>> fields, @ForAll @IntRange(max = 500_000) int minutes) {
    String expression = fields.stream().map(set -> set.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .collect(Collectors.joining(" ")) + " * *";
    LocalDateTime after = LocalDateTime.of(2026, 1, 1, 0, 0).plusMinutes(minutes);
    LocalDateTime expected = Stream.iterate(after.plusMinutes(1), time -> time.plusMinutes(1)).filter(time ->
        fields.get(0).contains(time.getMinute()) && fields.get(1).contains(time.getHour())
            && fields.get(2).contains(time.getDayOfMonth())).findFirst().orElseThrow();
    assertThat(Cron.parse(expression, ZoneOffset.UTC).next(after.toInstant(ZoneOffset.UTC), SINCE))
        .contains(expected.toInstant(ZoneOffset.UTC));
  }

  @Property(tries = 200)
  void findsTheLatestTimeWithoutWalkingThere(@ForAll("expressions") String expression, @ForAll("zones") ZoneId zone,
      @ForAll @IntRange(min = 1, max = 300_000) int seconds) {
    Cron cron = Cron.parse(expression, zone);
    Instant after = Instant.parse("2026-10-24T00:00:00Z");
    Instant until = after.plusSeconds(seconds);
    List<Instant> all = new ArrayList<>();
    cron.next(after, SINCE).ifPresent(all::add);
    while (!all.getLast().isAfter(until)) {
      all.add(cron.next(all.getLast(), SINCE).orElseThrow());
    }
    assertThat(cron.latest(after, until, SINCE))
        .isEqualTo(all.reversed().stream().filter(time -> !time.isAfter(until)).findFirst());
    assertThat(all).isSorted().doesNotHaveDuplicates();
  }

  @Provide
  Arbitrary<ZoneId> zones() {
    return Arbitraries.of("UTC", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Santiago", "Asia/Beirut")
        .map(ZoneId::of);
  }

  @Provide
  Arbitrary<String> expressions() {
    return Arbitraries.of("*/7 * * * *", "0 3 * * *", "*/10 1-3 * * *", "30 2 * * 0", "0 */2 * * *", "@every 17m", "@hourly",
        "15 30 */4 * * *");
  }

  @Provide
  Arbitrary<List<Set<Integer>>> fields() {
    return Combinators.combine(numbers(0, 59), numbers(0, 23), numbers(1, 28)).as(List::of);
  }

  private static Arbitrary<Set<Integer>> numbers(int from, int to) {
    return Arbitraries.of(IntStream.rangeClosed(from, to).boxed().toList()).set().ofMinSize(1).ofMaxSize(5).map(TreeSet::new);
  }

  @Test
  void thousandsOfMissedTimesCostNothing() {
    Cron everySecond = Cron.parse("* * * * * *", ZoneOffset.UTC);
    Instant now = SINCE.plus(Duration.ofDays(36_500));
    assertThat(everySecond.latest(SINCE, now, SINCE)).contains(now.truncatedTo(ChronoUnit.SECONDS));
  }
}
