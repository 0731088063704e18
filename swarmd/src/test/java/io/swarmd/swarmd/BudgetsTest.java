package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Limits of costs that do not depend on the machine's load. A commit that raises one says why (CONTRIBUTING.md). */
@Tag("longer")
@Timeout(900)
class BudgetsTest {

  private static final String PREFIX = "COST ";

  @TempDir private Path base;

  /** For the processes that count. */
  static void report(String name, long count) {
    System.out.println(PREFIX + name + "=" + count);
  }

  @Test
  void writes() throws Exception {
    assertWithin(Map.of("KiB for a create", 100), Daemon.java(WriteCosts.class, base.toString()));
  }

  @Test
  @Needs({"ip", "nft", "nsenter", "unshare"})
  void deploys() throws Exception {
    assertWithin(Map.of(
        "Engine requests for a first deploy", 110,
        "Engine requests for an unchanged deploy", 2,
        "classes of a manager", 21_700,
        "classes of a worker", 13_200), SampleMachines.isolated(Daemon.java(DeployCosts.class, base.toString())));
  }

  private void assertWithin(Map<String, Integer> budgets, List<String> command) throws IOException, InterruptedException {
    Path log = base.resolve("output");
    Process counting = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      counting.waitFor(Duration.ofMinutes(10));
    } finally {
      counting.destroyForcibly();
    }
    String output = Files.readString(log);
    System.out.println(output);
    SoftAssertions.assertSoftly(softly -> budgets.forEach((name, budget) -> softly.assertThat(find(name, output)).as(name)
        .hasValueSatisfying(count -> assertThat(count).as(name).isLessThanOrEqualTo(budget))));
  }

  private static Optional<Integer> find(String name, String output) {
    String start = PREFIX + name + "=";
    return output.lines().filter(line -> line.startsWith(start)).map(line -> Integer.valueOf(line.substring(start.length())))
        .findFirst();
  }
}
