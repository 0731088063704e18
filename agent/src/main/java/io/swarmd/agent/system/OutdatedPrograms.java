package io.swarmd.agent.system;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Names the programs that tasks depend on and that run replaced files: this daemon and the container runtime. */
public final class OutdatedPrograms {

  private static final Set<String> RUNTIME = Set.of("dockerd", "containerd", "containerd-shim", "podman", "conmon");

  private final long ownPid = ProcessHandle.current().pid();
  private final OutdatedProcesses processes =
      new OutdatedProcesses(process -> process.pid() == ownPid || RUNTIME.contains(process.name()));

  /** Blocks. */
  public List<String> names(Instant now) {
    return processes.find(now).stream().map(process -> process.pid() == ownPid ? "swarmd" : process.name()).distinct().sorted()
        .toList();
  }
}
