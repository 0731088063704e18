package io.swarmd.agent.docker;

import io.swarmd.agent.system.ProgramOutput;
import java.util.List;
import java.util.regex.Pattern;

/** Finds OOM kills that the Engine has missed: containerd's event can arrive after the exit, or never (containerd#8893). */
final class KernelLog {

  private KernelLog() {}

  /** False if this process may not read the log. Blocks. */
  static boolean hasOomKill(String containerId) {
    return ProgramOutput.of(List.of("dmesg")).filter(log -> hasOomKill(log, containerId)).isPresent();
  }

  /** The line also names the cgroup that needed the memory, which may be another container's. */
  static boolean hasOomKill(String log, String containerId) {
    return Pattern.compile("oom-kill:.*,task_memcg=[^,]*" + Pattern.quote(containerId)).matcher(log).find();
  }
}
