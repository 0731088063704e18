package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.check.HistoryChecker;
import io.swarmd.faults.check.Violation;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.ProcessFaults;
import io.swarmd.faults.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many concurrent clients while one leader after the other is killed. The recorded history is checked at the end. Run with
 * {@code -Dgroups=soak -DexcludedGroups= -Dtest=LoadSoakTest}. The properties {@code load.minutes}, {@code load.clients} and
 * {@code faults.seed} override those of the pom.
 */
@Tag("soak")
class LoadSoakTest {

  private static final int MANAGERS = 3;
  private static final int LEAST_SECONDS_BETWEEN_KILLS = 5;
  private static final int MOST_SECONDS_BETWEEN_KILLS = 25;

  @Test
  void allGuaranteesHoldWithManyClients() throws IOException {
    int clients = Integer.getInteger("load.clients");
    long seed = Long.getLong("faults.seed");
    try (FaultRun run = FaultRun.start("load", MANAGERS, clients, seed, false)) {
      long begin = System.nanoTime();
      long end = begin + Duration.ofMinutes(Long.getLong("load.minutes")).toNanos();
      while (System.nanoTime() < end) {
        Polling.letLast(Duration.ofSeconds(
            run.random().nextInt(LEAST_SECONDS_BETWEEN_KILLS, MOST_SECONDS_BETWEEN_KILLS)));
        Duration outage = run.inject(ProcessFaults.LEADER_KILLED);
        System.out.printf(Locale.ROOT, "leader killed after %d s: no write accepted for %.2f s%n",
            Duration.ofNanos(System.nanoTime() - begin).toSeconds(), outage.toMillis() / 1000.0);
      }
      Duration span = Duration.ofNanos(System.nanoTime() - begin);
      History history = run.settled();
      List<Violation> violations = HistoryChecker.check(history);
      System.out.println(clients + " clients of " + MANAGERS + " managers for " + span.toSeconds() + " s, seed " + seed
          + "\n" + CallTable.of(history.operations(), span) + "\n" + run.summary(history) + "\n" + violations.size()
          + " violations");
      assertThat(violations.stream().limit(FaultRun.MAX_REPORTED)).isEmpty();
    }
  }
}
