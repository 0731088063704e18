package io.swarmd.faults.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.cluster.SmallDisk;

/** Full disks. */
public final class DiskFaults {

  public static final Fault LEADER_DISK_FULL = new Fault("leader's disk full", Fault.Needs.NAMESPACES,
      (managers, random) -> full(managers, managers.leader()));
  public static final Fault FOLLOWER_DISK_FULL = new Fault("follower's disk full", Fault.Needs.NAMESPACES,
      (managers, random) -> full(managers, managers.follower(random)));

  private DiskFaults() {}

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
}
