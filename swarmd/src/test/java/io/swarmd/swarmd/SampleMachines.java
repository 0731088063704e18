package io.swarmd.swarmd;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The machines of a manager and a worker, each with a {@link SampleEngine}. With networks, the manager's is this process's own,
 * so this process must have been started by {@link #isolated}.
 */
final class SampleMachines implements AutoCloseable {

  private static final String OWN_NAMESPACES =
      "PATH=$PATH:/usr/sbin:/sbin; mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /dev/shm; ip link set lo up; ";
  private static final String FEATURES = "ip link add type veth; ip link add type vxlan id 1 dstport 4789; "
      + "nft 'add table ip t; add chain ip t c { type nat hook postrouting priority 0; masquerade; }'";

  private final Path workerEngineDirectory;
  private final SampleEngine managerEngine;
  private final Optional<SampleEngine> workerEngine;
  /** Runs the worker's Engine, and holds its namespaces. */
  private final Optional<Process> workerMachine;

  SampleMachines(Path base, boolean hasNetworks) throws IOException, InterruptedException {
    workerEngineDirectory = base.resolve("worker-engine");
    managerEngine = new SampleEngine(base.resolve("manager-engine"), hasNetworks);
    workerEngine = hasNetworks ? Optional.empty() : Optional.of(new SampleEngine(workerEngineDirectory, false));
    workerMachine = hasNetworks ? Optional.of(startWorkerMachine()) : Optional.empty();
  }

  /** Why this machine lets this user create no networks; empty if it does. */
  static Optional<String> obstacle() throws InterruptedException {
    try {
      Process trial = new ProcessBuilder(isolated(List.of("sh", "-ec", FEATURES))).redirectErrorStream(true).start();
      String output = String.join(" ", trial.inputReader().lines().toList());
      return trial.waitFor() == 0 ? Optional.empty() : Optional.of(output);
    } catch (IOException noUnshare) {
      return Optional.of(String.valueOf(noUnshare.getMessage()));
    }
  }

  /** Runs a command in new namespaces, in which all processes end with it. */
  static List<String> isolated(List<String> command) {
    List<String> words = new ArrayList<>(List.of("unshare"));
    if (!System.getProperty("user.name").equals("root")) {
      words.addAll(List.of("--user", "--map-root-user"));
    }
    // The shell stays the first process, which has to collect orphans.
    words.addAll(List.of("--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--propagation", "private",
        "sh", "-ec", OWN_NAMESPACES + "\"$@\"; exit", "sh"));
    words.addAll(command);
    return words;
  }

  private Process startWorkerMachine() throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("unshare", "--net", "--mount", "sh", "-ec", OWN_NAMESPACES + "exec \"$@\"", "sh"));
    command.addAll(Daemon.java(SampleEngine.class, workerEngineDirectory.toString()));
    Process machine = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    await().atMost(Duration.ofMinutes(2)).failFast(() -> !machine.isAlive())
        .until(() -> Files.exists(SampleEngine.socket(workerEngineDirectory)));
    SampleContainer.ip("", "link add eth0 up type veth peer name eth0 netns " + machine.pid(),
        "address add 192.0.2.1/24 dev eth0");
    SampleContainer.ip("/proc/" + machine.pid() + "/ns/net", "link set eth0 up", "address add 192.0.2.2/24 dev eth0");
    return machine;
  }

  boolean hasNetworks() {
    return workerMachine.isPresent();
  }

  String managerHost() {
    return hasNetworks() ? "192.0.2.1" : "127.0.0.1";
  }

  String workerHost() {
    return hasNetworks() ? "192.0.2.2" : "127.0.0.1";
  }

  SampleEngine managerEngine() {
    return managerEngine;
  }

  String workerEngineAddress() {
    return workerEngine.map(SampleEngine::address).orElse("unix://" + SampleEngine.socket(workerEngineDirectory));
  }

  /** Moves a command to the worker's machine. It keeps its pid. */
  ProcessBuilder onWorker(ProcessBuilder command) {
    workerMachine.ifPresent(machine ->
        command.command().addAll(0, List.of("nsenter", "--net", "--mount", "--target=" + machine.pid())));
    return command;
  }

  @Override
  public void close() {
    managerEngine.close();
    workerEngine.ifPresent(SampleEngine::close);
    workerMachine.ifPresent(Process::destroy);
  }
}
