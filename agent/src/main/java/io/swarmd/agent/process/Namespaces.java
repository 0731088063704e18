package io.swarmd.agent.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives tasks their own pid, mount and host name namespaces, if this agent is root and the kernel allows it. A task then sees
 * only its own processes, and all of them end with it, including those that left its process group.
 *
 * @param available whether tasks can have namespaces here
 */
record Namespaces(boolean available) {

  static final Namespaces NONE = new Namespaces(false);

  private static final Logger log = LoggerFactory.getLogger(Namespaces.class);
  private static final List<String> NEEDED = List.of("unshare", "nsenter", "mount", "cp", "rm");
  private static final List<String> ENTRY = List.of(
      "unshare", "--fork", "--kill-child", "--pid", "--mount", "--uts", "--propagation", "slave");
  private static final long TRIAL_SECONDS = 10;

  /** Tests once whether namespaces can be created. */
  static Namespaces ofThisMachine() {
    boolean equipped = Signals.isRoot()
        && NEEDED.stream().allMatch(command -> Programs.find(command, Programs.DEFAULT_PATH).isPresent());
    if (!equipped) {
      return NONE;
    }
    List<String> trial = new ArrayList<>(ENTRY);
    trial.addAll(List.of("mount", "-t", "proc", "proc", "/proc"));
    try {
      Process process = new ProcessBuilder(trial)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      // An interrupt must not count as missing support: running tasks that need namespaces would be rejected.
      process.onExit().completeOnTimeout(process, TRIAL_SECONDS, TimeUnit.SECONDS).join();
      if (!process.isAlive() && process.exitValue() == 0) {
        return new Namespaces(true);
      }
      process.destroyForcibly();
    } catch (IOException impossible) {
      log.debug("cannot test namespace support", impossible);
    }
    log.warn("tasks share PIDs and mounts with this machine: its kernel does not allow namespaces");
    return NONE;
  }

  /** The prefix that runs a command as the first process of new namespaces, with its own session and process group. */
  List<String> enterCommand() {
    List<String> entering = new ArrayList<>(ENTRY);
    entering.add("setsid");
    return entering;
  }

  /** The script line that sets the host name; empty without a name. */
  static List<String> setHostname(String hostname) {
    return hostname.isEmpty()
        ? List.of() : List.of("echo " + LaunchScript.quoted(hostname) + " >/proc/sys/kernel/hostname || exit 126");
  }

  /** The prefix that runs a command in the namespaces of a process, if it has any. */
  List<String> joinCommand(ProcessTable.Identity process) {
    return available
        ? List.of("nsenter", "--target", Long.toString(process.pid()), "--mount", "--pid", "--uts", "--net", "--wd", "--")
        : List.of();
  }
}
