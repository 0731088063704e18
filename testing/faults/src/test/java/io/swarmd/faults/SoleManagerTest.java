package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults of the only manager, which nobody can replace. */
@Timeout(600)
class SoleManagerTest {

  /** Longer than the leader of several managers may be silent. */
  private static final Duration PAUSE = Duration.ofSeconds(3);
  /** Within this time a manager that loses its leadership would have done so. */
  private static final Duration AFTERWARDS = Duration.ofSeconds(2);

  @Test
  void itRemainsLeaderAfterAPause() throws IOException {
    try (Managers managers = Managers.start(Path.of("target", "faults", "sole").toAbsolutePath(), 1, false)) {
      ManagerProcess manager = managers.leader();
      long term = leadingTerm(manager);
      manager.pause();
      Polling.letLast(PAUSE);
      manager.resume();
      List<Long> terms = new ArrayList<>();
      Polling.within(AFTERWARDS, () -> {
        terms.add(leadingTerm(manager));
        return false;
      });
      assertThat(terms).isNotEmpty().containsOnly(term);
    }
  }

  /** Waits for an answer, which a busy machine may delay beyond the deadline of one call. */
  private static long leadingTerm(ManagerProcess manager) {
    List<DescribeReplicaResponse> answers = new ArrayList<>();
    Polling.until("an answer of the manager", () -> manager.describe(false).map(answers::add).isPresent());
    return answers.getFirst().getLeadingTerm();
  }
}
