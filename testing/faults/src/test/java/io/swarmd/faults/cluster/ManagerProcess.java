package io.swarmd.faults.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.DescribeReplicaRequest;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A manager's process, which can be restarted, and its directory, which is kept. Not thread-safe. */
public final class ManagerProcess implements AutoCloseable {

  private static final int STOP_SECONDS = 15;
  private static final int ASK_SECONDS = 5;

  private final int number;
  private final Path base;
  private final Path socket;
  private final Network network;
  private final Optional<SmallDisk> disk;
  private final Optional<ProcessClock> clock;
  private final List<String> joining;
  private final ManagedChannel channel;
  private BuiltProgram program;
  private Process process;
  private long logSize;

  ManagerProcess(int number, Path base, Path sockets, Network network, Optional<SmallDisk> disk,
      Optional<ProcessClock> clock, List<String> joining, BuiltProgram program) {
    this.number = number;
    this.base = base;
    this.socket = sockets.resolve(name() + ".sock");
    this.network = network;
    this.disk = disk;
    this.clock = clock;
    this.joining = joining;
    this.program = program;
    this.channel = ControlSocket.channel(socket).build();
  }

  public int number() {
    return number;
  }

  public String name() {
    return "m" + (number + 1);
  }

  /** A channel to the control socket. Calls fail while the process does not run. */
  public ManagedChannel channel() {
    return channel;
  }

  public Path stateDirectory() {
    return base.resolve(name()).resolve("state");
  }

  public Optional<SmallDisk> disk() {
    return disk;
  }

  public Optional<ProcessClock> clock() {
    return clock;
  }

  private Path log() {
    return base.resolve(name() + ".log");
  }

  /** Starts the process without waiting until it is ready. */
  public void launch(String... flags) {
    List<String> command = new ArrayList<>(network.inside(number));
    command.addAll(program.command());
    command.addAll(List.of(
        "--state-dir", stateDirectory().toString(), "--listen-control-api", socket.toString(),
        "--listen-remote-api", network.address(number), "--hostname", name(), "--executor", "hollow"));
    command.addAll(joining);
    command.addAll(List.of(flags));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    clock.ifPresent(own -> builder.environment().putAll(own.environment()));
    try {
      Files.createDirectories(stateDirectory().getParent());
      Files.deleteIfExists(socket);
      logSize = Files.exists(log()) ? Files.size(log()) : 0;
      process = builder.start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Waits until it is ready. */
  public void awaitServing() {
    Polling.until(name() + " serving (its log is " + log() + ")", () -> {
      if (!process.isAlive()) {
        throw new AssertionError(name() + " ended at its start: " + logText());
      }
      channel.resetConnectBackoff();
      return Files.exists(socket) && describe(false).isPresent();
    });
  }

  public void start() {
    launch();
    awaitServing();
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  /** Sends SIGKILL. */
  public void kill() {
    process.destroyForcibly();
    ended();
  }

  /** Sends SIGTERM, and waits for its end. */
  public void stop() {
    process.destroy();
    ended();
  }

  public Path savedState() {
    return stateDirectory().resolveSibling("saved");
  }

  /** Copies the state directory of the running manager, as the snapshot of a virtual machine does. */
  public void saveState() {
    Commands.run("rm", "-rf", savedState().toString());
    pause();
    try {
      Commands.run("cp", "-a", stateDirectory().toString(), savedState().toString());
    } finally {
      resume();
    }
  }

  public void restoreState() {
    Commands.run("find", stateDirectory().toString(), "-mindepth", "1", "-delete");
    Commands.run("cp", "-aT", savedState().toString(), stateDirectory().toString());
  }

  /** The stores that repairs have set aside. */
  public List<File> damagedStores() {
    return List.of(stateDirectory().toFile().listFiles((_, name) -> name.startsWith("raft-damaged-")));
  }

  public void deleteDamagedStores() {
    damagedStores().forEach(store -> Commands.run("rm", "-r", store.toString()));
  }

  public boolean isLocked() {
    return Commands.succeeds("grep", "-q", "ENCRYPTED", stateDirectory().resolve("certificates/swarm-node.key").toString());
  }

  /** Stops it like an administrator, and starts the current version instead. */
  public void upgrade() {
    stop();
    program = new BuiltProgram("swarmd");
    start();
  }

  /** Waits for its end and returns the exit code. */
  public int ended() {
    try {
      if (!process.waitFor(Polling.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(name() + " did not end");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
    ProcessClock.sweep(process.pid());
    return process.exitValue();
  }

  /** Sends SIGSTOP: the process stands still and its sockets stay open. */
  public void pause() {
    Commands.run("kill", "-STOP", Long.toString(process.pid()));
  }

  /** Sends SIGCONT. */
  public void resume() {
    Commands.run("kill", "-CONT", Long.toString(process.pid()));
  }

  /** Sends SIGQUIT if it runs, which writes a thread dump to its log. */
  public void dumpThreads() {
    if (process.isAlive()) {
      Commands.run("kill", "-QUIT", Long.toString(process.pid()));
    }
  }

  /** The log of the current or last process. */
  public String logText() {
    try {
      byte[] all = Files.readAllBytes(log());
      return new String(all, (int) logSize, all.length - (int) logSize);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Describes its copy of the cluster's state; empty if it does not answer. */
  public Optional<DescribeReplicaResponse> describe(boolean withObjects) {
    try {
      return Optional.of(ReplicaGrpc.newBlockingStub(channel).withDeadlineAfter(ASK_SECONDS, TimeUnit.SECONDS)
          .describeReplica(DescribeReplicaRequest.newBuilder().setWithObjects(withObjects).build()));
    } catch (StatusRuntimeException away) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    if (process != null && process.isAlive()) {
      resume();
      process.destroyForcibly();
      Polling.within(Duration.ofSeconds(STOP_SECONDS), () -> !process.isAlive());
      ProcessClock.sweep(process.pid());
    }
    disk.ifPresent(SmallDisk::close);
  }
}
