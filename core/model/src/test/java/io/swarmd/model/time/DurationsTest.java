package io.swarmd.model.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {

  @ParameterizedTest
  @CsvSource({"0, PT0S", "-1h30m, PT-90M", "+.5s, PT0.5S", "1.m1ms, PT60.001S", "1us1µs1μs1.9ns, PT0.000003001S"})
  void parsesGoSyntax(String text, Duration expected) {
    assertThat(Durations.parse(text)).contains(expected);
    assertThat(Durations.parseWithDays(text)).contains(expected);
    assertThat(Durations.parse(Durations.format(expected))).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-", "5", "1h 5m", "x1s", "1s1", "9223372036854775808ns"})
  void rejectsMalformedText(String text) {
    assertThat(Durations.parse(text)).isEmpty();
    assertThat(Durations.parseWithDays(text)).isEmpty();
  }

  @Test
  void daysAndWeeksAreOnlyForCompose() {
    assertThat(Durations.parseWithDays("1w1.5d")).contains(Duration.ofHours(204));
    assertThat(Durations.parse("1d")).isEmpty();
    assertThat(Durations.fault("1d")).isEqualTo("time: unknown unit \"d\" in duration \"1d\"");
  }
}
