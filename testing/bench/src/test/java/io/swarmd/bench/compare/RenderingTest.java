package io.swarmd.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.bench.compare.Compare.JsonLine;
import io.swarmd.bench.compare.Compare.MarkdownTable;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RenderingTest {

  private static final Line MISSED = new Line(Row.TASKS_10000, Side.ENGINE,
      Map.of(Side.SWARMD, List.of(2.0, 1.0, 3.0), Side.ENGINE, List.of(4.0)), Map.of(), 0.125);
  private static final Line FAILED = new Line(Row.START, Side.ENGINE,
      Map.of(Side.SWARMD, List.of(2.5)), Map.of(Side.ENGINE, "no \"dockerd\"\n| at all"), 0);

  @Test
  void tableShowsMediansAndMissedGoalsInBold() {
    assertThat(MarkdownTable.render(List.of(MISSED, FAILED)).lines().skip(2)).containsExactly(
        "| 10,000 tasks on 100 workers, warm manager | 2.00 s | 4.00 s | **2.00 x** | 4 x | 0.13 |",
        "| start of a manager until its node is READY | **2.50 s** | failed: no \"dockerd\" / at all |  | at most 1.8 s | 0.00 |");
  }

  @Test
  void jsonHasEveryResult() {
    assertThat(JsonLine.render(MISSED)).isEqualTo("{\"row\":\"tasks-10000\",\"swarmd\":[2.000,1.000,3.000],"
        + "\"engine\":[4.000],\"times_as_fast\":2.000,\"goal_missed\":true,\"other_cores\":0.125}");
    assertThat(JsonLine.render(FAILED)).contains("\"engine_failed\":\"no \\\"dockerd\\\" | at all\"");
  }
}
