package io.swarmd.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OutputComparisonTest {

  private static final List<String> SHOWN = List.of(
      "ID                         Name  Last State",
      "--                         ----  ----------",
      "34hhsh3hv2kpkojiyw7rabzu4  web   RUNNING 3 seconds ago",
      "4ufiz67tb4f8vip7tpkd4bfoi  db    RUNNING now");

  @Test
  void ignoresIdsTimesWidthsAndListOrder() {
    assertThat(OutputComparison.alike(SHOWN, List.of(
        "ID                         Name    Last State",
        "--                         ----    ----------",
        "0ufiz67tb4f8vip7tpkd4bfoi  db      RUNNING 2 minutes ago",
        "94hhsh3hv2kpkojiyw7rabzu4  web     RUNNING 1 second ago"))).isTrue();
  }

  @Test
  void measuredUsageMayDifferButMustBeThere() {
    List<String> shown = List.of("0.0% of 25%  860 KiB of 64 MiB");
    assertThat(OutputComparison.alike(shown, List.of("12.5% of 25%  1.5 MiB of 64 MiB"))).isTrue();
    assertThat(OutputComparison.alike(shown, List.of("- of 25%  860 KiB of 64 MiB"))).isFalse();
  }

  @Test
  void ignoresIntermediateButNotFinalProgress() {
    List<String> ended = List.of("overall progress: 2 out of 2 tasks", "verify: service web converged");
    assertThat(OutputComparison.alike(ended, List.of("overall progress: 0 out of 2 tasks", "overall progress: 2 out of 2 tasks",
        "verify: service web converged"))).isTrue();
    assertThat(OutputComparison.alike(ended, List.of("overall progress: 2 out of 2 tasks"))).isFalse();
  }

  @Test
  void wordsAndNumbersOfLinesCount() {
    assertThat(OutputComparison.alike(SHOWN, SHOWN.subList(0, 3))).isFalse();
    assertThat(OutputComparison.alike(List.of("web scaled to 3"), List.of("web scaled to 4"))).isFalse();
    assertThat(OutputComparison.alike(List.of(), List.of("Error: no"))).isFalse();
    assertThat(OutputComparison.alike(List.of("a"), List.of("a", "a"))).isFalse();
  }

  @Test
  void gapsMatchOmittedText() {
    assertThat(OutputComparison.alike(List.of("ID : x", "..."), List.of("ID : x", "Name : y", "Slot : 1"))).isTrue();
    assertThat(OutputComparison.alike(List.of("...", "Slot : 1"), List.of("ID : x", "Name : y"))).isFalse();
    assertThat(OutputComparison.alike(List.of("  Worker: SWMTKN-1-..."), List.of("  Worker: SWMTKN-1-3abc-9xyz"))).isTrue();
    assertThat(OutputComparison.alike(List.of("started in ... ms"), List.of("started in 12 ms"))).isTrue();
  }

  @Test
  void gapHidesNoError() {
    assertThat(OutputComparison.alike(List.of("..."), List.of("Error: add --force"))).isFalse();
    assertThat(OutputComparison.alike(List.of("Error: add ..."), List.of("Error: add --force"))).isTrue();
  }
}
