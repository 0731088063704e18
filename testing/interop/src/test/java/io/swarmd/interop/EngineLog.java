package io.swarmd.interop;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the log of an Engine at debug level. */
final class EngineLog {

  private EngineLog() {}

  /** The state transitions of a task, in order, as OLD-&gt;NEW. */
  static List<String> steps(String log, String task) {
    Pattern step = Pattern.compile(
        "module=node/agent/taskmanager .*state\\.transition=\"([A-Z]+->[A-Z]+)\" task\\.id=" + task);
    return step.matcher(log).results().map((MatchResult found) -> found.group(1)).toList();
  }
}
