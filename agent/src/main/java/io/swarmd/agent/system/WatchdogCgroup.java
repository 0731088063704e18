package io.swarmd.agent.system;

/** The cgroup of processes that must outlive the daemon: "systemctl kill" signals all of the daemon's own. */
public final class WatchdogCgroup {

  /** Shell commands that move their shell there, as far as it is permitted. */
  public static final String ENTER = """
      for root in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
        [ -e $root/cgroup.procs ] && mkdir -p $root/swarmd-watchdog && echo $$ > $root/swarmd-watchdog/cgroup.procs
      done 2> /dev/null
      """;

  private WatchdogCgroup() {}
}
