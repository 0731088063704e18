package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.faults.fault.Damage;
import io.swarmd.faults.fault.DiskFaults;
import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.fault.NetworkFaults;
import io.swarmd.faults.fault.ProcessFaults;
import io.swarmd.faults.fault.StoreFaults;
import io.swarmd.faults.fault.StoreFile;
import io.swarmd.faults.history.History;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Injects one fault after the other into a cluster of three managers, and checks the recorded history after each. */
@Timeout(600)
class FaultsTest {

  private static final int MANAGERS = 3;
  private static final long SEED = 1;

  static final List<Fault> FAULTS = Stream.concat(Stream.of(ProcessFaults.LEADER_KILLED, ProcessFaults.LEADER_PAUSED,
      NetworkFaults.LEADER_UNPLUGGED, NetworkFaults.LEADER_DEAF, DiskFaults.FOLLOWER_DISK_FULL,
      StoreFaults.of(Damage.ROLLBACK, StoreFile.WHOLE_STORE, false)), StoreFaults.sample(2, SEED).stream()).toList();

  private static FaultRun run;

  @BeforeAll
  static void start() throws IOException {
    run = FaultRun.start("short", MANAGERS, SEED, false);
  }

  @AfterAll
  static void stop() {
    run.close();
  }

  @ParameterizedTest
  @FieldSource("FAULTS")
  void allGuaranteesHoldAfterwards(Fault fault) {
    fault.missing(run.managers()).ifPresent(missing -> assumeTrue(false, missing));
    run.inject(fault);
    History history = run.check();
    assertThat(history.operations()).anyMatch(operation -> !operation.answer().isRefusal());
  }
}
