package io.swarmd.compose.form;

import io.swarmd.model.time.Durations;
import java.time.Duration;

/** A duration such as {@code 1h30m} or {@code 1.5s}. */
public record Timespan(Duration duration) {

  static Timespan parse(String text) {
    return new Timespan(Durations.parseWithDays(text).orElseThrow(() -> new IllegalArgumentException(
        text.matches("[-+]?\\d+(\\.\\d+)?") ? "lacks a unit: write " + text + "s for seconds"
            : "must be a duration, not \"" + text + "\": write it as 90s, 1m30s or 500ms")));
  }

  /** As Compose writes it: {@code 1m30s}, {@code 26h0m0s}, {@code 1.5s}, {@code 100ms}. */
  @Override
  public String toString() {
    return Durations.format(duration);
  }
}
