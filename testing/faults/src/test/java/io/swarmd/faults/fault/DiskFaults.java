package io.swarmd.faults.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.cluster.SmallDisk;
import java.util.List;
import java.util.random.RandomGenerator;

/** Full disks and damaged files. */
public final class DiskFaults {

  public static final Fault LEADER_DISK_FULL = new Fault("leader's disk full", Fault.Needs.NAMESPACES,
      (managers, random) -> full(managers, managers.leader()));
  public static final Fault FOLLOWER_DISK_FULL = new Fault("follower's disk full", Fault.Needs.NAMESPACES,
      (managers, random) -> full(managers, managers.follower(random)));
  public static final Fault FILE_DAMAGED = new Fault("one killed, a file damaged", Fault.Needs.NOTHING,
      (managers, random) -> damaged(List.of(any(managers, random)), random));
  public static final Fault ALL_KILLED_FILE_DAMAGED = new Fault("all killed, a file damaged", Fault.Needs.NOTHING,
      (managers, random) -> damaged(managers.all(), random));

  private DiskFaults() {}

  private static ManagerProcess any(Managers managers, RandomGenerator random) {
    return managers.all().get(random.nextInt(managers.all().size()));
  }

  /** A manager that cannot write reports that and stops. Its process keeps running, and restarts it once there is space. */
  private static void full(Managers managers, ManagerProcess victim) {
    ManagerProcess other = managers.all().stream().filter(manager -> manager != victim).findFirst().orElseThrow();
    SmallDisk disk = victim.disk().orElseThrow();
    int logged = victim.logText().length();
    disk.fill();
    try {
      Polling.until("the stop of " + victim.name() + " on a full disk", () -> {
        LargeObjects.write(other);
        return victim.logText().substring(logged).contains("the manager of this node stops");
      });
      assertThat(victim.logText().substring(logged)).contains("no space left on device");
    } finally {
      disk.free();
    }
    Polling.until("the restart of " + victim.name(), () -> {
      String log = victim.logText();
      return log.lastIndexOf("this node is a manager") > log.lastIndexOf("the manager of this node stops");
    });
    victim.awaitServing();
  }

  /**
   * Kills managers and damages a file of one. That manager must refuse to start with a one-line message, or repair itself. The
   * checker finds out whether it serves wrong data.
   */
  private static void damaged(List<ManagerProcess> killed, RandomGenerator random) {
    killed.forEach(ManagerProcess::kill);
    ManagerProcess victim = killed.get(random.nextInt(killed.size()));
    Damage damage = Damage.inflict(victim.stateDirectory(), random);
    killed.forEach(ManagerProcess::launch);
    if (!victim.servesOrEnds()) {
      assertThat(victim.ended()).as(damage + ": " + victim.logText()).isEqualTo(1);
      assertThat(victim.logText().lines().filter(line -> line.startsWith("Error: "))).as(damage + ": " + victim.logText())
          .hasSize(1);
      damage.undo();
      victim.launch();
    }
    killed.forEach(ManagerProcess::awaitServing);
  }
}
