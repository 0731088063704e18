package io.swarmd.agent.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The shell scripts that start a task's process. They claim the task, record the pid and start time, join the cgroups, and then
 * become the command; in namespaces of their own, they wait for it as the first process. Environment and arguments are in the
 * script, which only its owner can read, and not on a command line, which everybody can read.
 *
 * @param namespaces the namespaces that the process gets
 * @param enterNetwork command prefix that enters the task's own network
 * @param counters files of groups that only count; a task runs without them, too
 * @param cgroups files to write the pid to
 * @param setup lines that set up mounts and host name, before the user changes
 * @param workingDirectory where the command runs
 * @param stopSignal number of the signal that stops the task
 * @param command the whole command, including the prefix that sets user and environment
 */
record LaunchScript(
    Namespaces namespaces,
    List<String> enterNetwork,
    List<Path> counters,
    List<Path> cgroups,
    List<String> setup,
    String workingDirectory,
    int stopSignal,
    List<String> command) {

  /** Exit code of the script if the agent has claimed the task to prevent its start. */
  static final int CLAIMED = 125;

  /** A command that was ended by a signal exits with this plus the signal's number. */
  private static final int SIGNALLED = 128;
  private static final int SIGINT = 2;
  private static final String FAIL = " || exit 126";
  /** A service manager may exempt the agent from the kernel's out-of-memory killer; tasks must not inherit that. */
  private static final String RESET_OOM_SCORE =
      "read -r spared </proc/self/oom_score_adj && [ \"$spared\" -ge 0 ] || echo 0 2>/dev/null >/proc/self/oom_score_adj";

  /** The script that is started first. */
  String outer(TaskDirectory directory) {
    String claim = "mkdir " + quoted(directory.claim().toString()) + " 2>/dev/null || exit " + CLAIMED + "\n";
    if (!namespaces.available()) {
      return claim + inner(directory);
    }
    List<String> whole = new ArrayList<>(enterNetwork);
    whole.addAll(namespaces.enterCommand());
    whole.add("sh");
    whole.add(directory.innerScript().toString());
    return claim + "exec " + words(whole) + "\n";
  }

  /** The script that runs in the namespaces. Its process is the one whose pid is recorded. */
  String inner(TaskDirectory directory) {
    String newPid = quoted(directory.newPid().toString());
    List<String> lines = new ArrayList<>();
    if (namespaces.available()) {
      lines.addAll(trapSignals());
    }
    // Joining a group is slow, and the task counts as started once the pid is recorded.
    counters.forEach(group -> lines.add("echo 0 2>/dev/null >" + quoted(group.toString())));
    // The shell opens this file before /proc is mounted again, so it holds the pid as seen by the whole machine.
    lines.add("read -r stat </proc/self/stat");
    lines.add("pid=${stat%% *}");
    lines.add("set -- ${stat##*) }");
    lines.add("shift 19");
    lines.add("echo \"$pid $1\" >" + newPid + " && mv " + newPid + " " + quoted(directory.pid().toString())
        + " || exit " + CLAIMED);
    cgroups.forEach(group -> lines.add("echo 0 >" + quoted(group.toString()) + FAIL));
    lines.add(RESET_OOM_SCORE);
    lines.addAll(setup);
    lines.add("cd " + quoted(workingDirectory) + FAIL);
    lines.addAll(namespaces.available() ? runAndRecordEnd(directory) : List.of("exec " + words(command)));
    return String.join("\n", lines) + "\n";
  }

  /**
   * The first process of a pid namespace receives only signals that it handles. So this process remains a shell. Until the
   * command runs, the shell exits at the stop signal; the command is a normal process and receives signals as usual. The shell
   * must ignore SIGINT, which shells handle by default.
   */
  private List<String> trapSignals() {
    String early = "[ \"$running\" ] || exit " + (SIGNALLED + stopSignal);
    return List.of("trap : " + SIGINT, "trap " + quoted(early) + " " + stopSignal);
  }

  /**
   * Hides the shell's own message about a killed command from the task's output. After the command, the shell creates a file:
   * without it, nobody could distinguish the death of the shell from a command that exited with 1. A signal is lost if it arrives
   * while the shell forks, so the child checks for a stop once it has its default handlers.
   */
  private List<String> runAndRecordEnd(TaskDirectory directory) {
    String unlessStopped = "[ ! -e " + quoted(directory.stopping().toString()) + " ] || exit " + (SIGNALLED + stopSignal);
    String child = "(" + unlessStopped + "; exec " + words(command) + " 2>&9 9>&-)";
    return List.of("exec 9>&2 2>/dev/null", "running=1", child, "code=$?",
        "echo >" + quoted(directory.commandEnded().toString()), "exit $code");
  }

  /** A script that runs another command in the task's working directory and cgroups. */
  static String commandScript(List<Path> cgroups, String workingDirectory, List<String> joined) {
    List<String> lines = new ArrayList<>();
    lines.add("cd " + quoted(workingDirectory) + FAIL);
    cgroups.forEach(group -> lines.add("echo 0 >" + quoted(group.toString())));
    lines.add("exec " + words(joined));
    return String.join("\n", lines) + "\n";
  }

  /** A script that runs a command on a terminal, or with inherited input and output. */
  static String terminalScript(Optional<Path> terminal, List<Path> cgroups, String workingDirectory, List<String> command) {
    // The first process of a session that opens the terminal makes it the session's controlling terminal.
    return terminal.map(device -> quoted(device.toString())).map(device -> "exec <" + device + " >" + device + " 2>&1\n")
        .orElse("") + commandScript(cgroups, workingDirectory, command);
  }

  private static String words(List<String> words) {
    return words.stream().map(LaunchScript::quoted).collect(Collectors.joining(" "));
  }

  /** Quotes a word so that the shell takes it literally. */
  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
