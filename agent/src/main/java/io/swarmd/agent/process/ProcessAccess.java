package io.swarmd.agent.process;

import io.swarmd.agent.access.ListeningSockets;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.system.NetworkNamespace;
import io.swarmd.agent.system.PseudoTerminal;
import io.swarmd.api.v1.TaskCommand;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Access to a task that runs as a process of this machine. */
record ProcessAccess(ProcessSpec spec, TaskDirectory directory, ProcessExecutorContext context) implements TaskAccess {

  private static final long POLL_MILLIS = 5;

  private ProcessTable.Identity process() {
    return directory.process().filter(ProcessTable.Identity::isAlive)
        .orElseThrow(() -> new IllegalStateException("the task does not run"));
  }

  @Override
  public TaskConnection connect(int port) throws IOException {
    return new NetworkNamespace(Path.of("/proc", Long.toString(process().pid()), "ns", "net")).connection(port);
  }

  @Override
  public Optional<ListeningSockets> listeningSockets() {
    Optional<ProcessTable.Identity> first = directory.process().filter(ProcessTable.Identity::isAlive);
    Optional<ListeningSockets> found =
        first.flatMap(process -> ListeningSockets.ofProcesses(process.pid(), ProcessTable.family(process.pid())));
    return first.filter(ProcessTable.Identity::isAlive).isPresent() ? found : Optional.of(ListeningSockets.NONE);
  }

  @Override
  public TaskConnection attach(TaskCommand requested, Runnable start) throws IOException {
    start.run();
    try {
      ProcessStopper.waitUntil(
          () -> Files.exists(directory.settled()) || directory.process().filter(ProcessTable.Identity::isAlive).isEmpty(),
          POLL_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    return run(requested.toBuilder().addAllWords(spec.command()).build());
  }

  @Override
  public TaskConnection run(TaskCommand requested) throws IOException {
    ProcessTable.Identity process = process();
    ProcessSpec wanted = spec.withCommand(requested);
    String taskId = spec.task().getId();
    ProcessLaunch launch = new ProcessLaunch(
        taskId, wanted, directory, context, new ProcessNetworkSetup(Optional.empty()), VolumeBinds.NONE);
    List<String> command = launch.command();
    Optional<PseudoTerminal> terminal = terminal(requested, wanted);
    Optional<Path> device = terminal.map(PseudoTerminal::device);
    List<Path> scripts = new ArrayList<>();
    List<Path> cgroups = context.cgroups().procsFiles(taskId);
    try {
      if (context.namespaces().available()) {
        scripts.add(script(LaunchScript.terminalScript(device, List.of(), launch.workingDirectory(), command)));
        List<String> joining = new ArrayList<>(context.namespaces().joinCommand(process));
        device.ifPresent(shown -> joining.add("setsid"));
        joining.addAll(List.of("sh", scripts.getFirst().toString()));
        scripts.addFirst(script(LaunchScript.commandScript(cgroups, "/", joining)));
      } else {
        scripts.add(script(LaunchScript.terminalScript(device, cgroups, launch.workingDirectory(), command)));
      }
      return ProcessCommand.start(scripts, terminal, requested.getInput(), context.namespaces().available());
    } catch (IOException | RuntimeException failure) {
      terminal.ifPresent(PseudoTerminal::close);
      for (Path script : scripts) {
        Files.deleteIfExists(script);
      }
      throw failure;
    }
  }

  /** Opens a terminal that belongs to the command's user, who may need to open it again. */
  private static Optional<PseudoTerminal> terminal(TaskCommand requested, ProcessSpec wanted) throws IOException {
    if (!requested.getTerminal()) {
      return Optional.empty();
    }
    PseudoTerminal terminal = PseudoTerminal.open();
    if (requested.hasSize()) {
      terminal.resize(requested.getSize().getRows(), requested.getSize().getColumns());
    }
    if (Signals.isRoot() && wanted.user().isPresent()) {
      Files.setAttribute(terminal.device(), "unix:uid", (int) UserAccount.of(wanted.user().get()).uid());
    }
    return Optional.of(terminal);
  }

  /** Writes a script that only this user can read, because the environment may contain secrets. */
  private Path script(String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory.path(), "command", ""), text);
  }
}
