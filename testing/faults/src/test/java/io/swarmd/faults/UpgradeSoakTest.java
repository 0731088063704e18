package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.fault.NetworkFaults;
import io.swarmd.faults.fault.ProcessFaults;
import io.swarmd.faults.history.History;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Upgrades managers from the previous release one by one, the leader last, as described in docs/operate/upgrade.md.
 * Between the steps the leadership is transferred and connections are cut, so that both versions lead, follow and elect.
 */
@Tag("soak")
class UpgradeSoakTest {

  private static final int MANAGERS = 3;
  private static final List<Fault> BETWEEN = List.of(ProcessFaults.LEADER_KILLED, NetworkFaults.LEADER_UNPLUGGED,
      ProcessFaults.LEADER_PAUSED, NetworkFaults.LEADER_DEAF, ProcessFaults.LEADER_KILLED, NetworkFaults.LINK_CUT,
      ProcessFaults.FOLLOWER_KILLED, ProcessFaults.LEADER_KILLED);

  @Test
  void allGuaranteesHoldWhileVersionsWorkTogether() throws IOException, InterruptedException {
    BuiltProgram released = ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd");
    try (FaultRun run = FaultRun.start("upgrade", MANAGERS, Long.getLong("faults.seed"), released)) {
      BETWEEN.forEach(fault -> fault.missing(run.managers()).ifPresent(missing -> assumeTrue(false, missing)));
      run.check();
      List<ManagerProcess> old = new ArrayList<>(run.managers().all());
      while (!old.isEmpty()) {
        injectFault(run, upgradeOf(next(run, old)));
        for (Fault fault : old.isEmpty() ? List.<Fault>of() : BETWEEN) {
          injectFault(run, fault);
        }
      }
      History history = run.check();
      assertThat(run.managers().all()).as("no false alarm of divergence").allMatch(manager -> manager.damagedStores().isEmpty());
      System.out.println(run.summary(history));
    }
  }

  private static void injectFault(FaultRun run, Fault fault) {
    Duration outage = run.inject(fault);
    System.out.printf(Locale.ROOT, "%s: no write accepted for %.2f s%n", fault, outage.toMillis() / 1000.0);
    run.check();
  }

  /** Removes and returns the next manager to upgrade. */
  private static ManagerProcess next(FaultRun run, List<ManagerProcess> old) {
    ManagerProcess leader = run.managers().leader();
    ManagerProcess next = old.stream().filter(manager -> manager != leader).findFirst().orElse(leader);
    old.remove(next);
    return next;
  }

  private static Fault upgradeOf(ManagerProcess manager) {
    return new Fault("manager upgraded", Fault.Needs.NOTHING, (managers, random) -> manager.upgrade());
  }
}
