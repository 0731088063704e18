package io.swarmd.interop;

import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** A {@code swarmd} process on a machine, which can be used with the docker command. */
public final class Swarmd implements AutoCloseable {

  public static final int PORT = 4242;
  /** Flags that are needed only for the first start, each with a value. */
  private static final List<String> ENTERING = List.of("--join-addr", "--join-token", "--take-over");
  private static final Path SAVED_LOGS = Path.of("target/daemon-logs");

  private final Machine machine;
  private final String address;
  private final Path directory;
  private final List<String> flags;
  private final ManagedChannel channel;
  private BuiltProgram program;
  private Daemon daemon;

  /** @param address the address at which others reach the machine */
  public Swarmd(Machine machine, String address, Path directory, String... flags) {
    this(new BuiltProgram("swarmd"), machine, address, directory, flags);
  }

  /** Like the other constructor, with another version of the program. */
  public Swarmd(BuiltProgram program, Machine machine, String address, Path directory, String... flags) {
    this.program = program;
    this.machine = machine;
    this.address = address;
    this.directory = directory;
    this.flags = new ArrayList<>(List.of(flags));
    try {
      Files.createDirectories(directory);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    this.channel = ControlSocket.channel(socket()).build();
    start();
  }

  /** Starts the process, also after {@link #kill} or {@link #stop}. Flags for joining are passed only the first time. */
  public void start() {
    launch(List.of());
  }

  /** Like {@link #start}, with a system property such as {@code name=value}. */
  public void startWithProperty(String property) {
    launch(List.of("env", "JAVA_TOOL_OPTIONS=-D" + property));
  }

  private void launch(List<String> prefix) {
    List<String> command = new ArrayList<>(prefix);
    // With autogroup scheduling, Linux divides CPU time among sessions, and each container's shim has its own. In the test's
    // session, all nodes together would get one share, and lose their leader when many containers start.
    command.add("setsid");
    command.addAll(program.command());
    command.addAll(List.of("--state-dir", state().toString(), "--listen-control-api", socket().toString(),
        "--listen-remote-api", address()));
    command.addAll(Files.exists(state().resolve("certificates/swarm-node.crt")) ? withoutJoining() : flags);
    daemon = machine.daemon(log(), command);
  }

  /** Uses the current version of the program from the next start on, with additional flags. */
  public void upgrade(String... added) {
    program = new BuiltProgram("swarmd");
    flags.addAll(List.of(added));
  }

  private List<String> withoutJoining() {
    List<String> rest = new ArrayList<>(flags);
    for (String entering : ENTERING) {
      int flag = rest.indexOf(entering);
      if (flag >= 0) {
        rest.subList(flag, flag + 2).clear();
      }
    }
    return rest;
  }

  public String address() {
    return address + ":" + PORT;
  }

  public Machine machine() {
    return machine;
  }

  public Path log() {
    return directory.resolve("log");
  }

  public Path state() {
    return directory.resolve("state");
  }

  public Path socket() {
    return directory.resolve("control.sock");
  }

  /** The value of DOCKER_HOST for this node, if a flag has set up such a socket. */
  public String dockerHost() {
    return "unix://" + directory.resolve("docker.sock");
  }

  /** Runs the default docker command on this machine. */
  public Output docker(String... words) {
    return docker(Path.of("docker"), words);
  }

  /** Runs a certain version of the docker command on this machine. */
  public Output docker(Path program, String... words) {
    List<String> line = new ArrayList<>(List.of(program.toString(), "-H", dockerHost()));
    line.addAll(List.of(words));
    return Commands.retryOnConflict(() -> machine.run(line.toArray(String[]::new)));
  }

  /**
   * Runs {@code docker swarm init} or {@code docker swarm join}. Docker waits 20 s for a node to join; after that the node
   * continues to join in the background.
   */
  public void enter(String command, String... words) {
    await("it answers docker").atMost(Swarm.PATIENCE).until(() -> docker("version").succeeded());
    List<String> line = new ArrayList<>(List.of("swarm", command, "--listen-addr", address(), "--advertise-addr",
        address()));
    line.addAll(List.of(words));
    Commands.joinedOrJoining(docker(line.toArray(String[]::new)));
  }

  /** The swarm as seen through this manager. */
  public Swarm swarm() {
    return new Swarm(channel);
  }

  public long anonymousBytes() throws IOException {
    return daemon.anonymousBytes();
  }

  public boolean isAlive() {
    return daemon.isAlive();
  }

  public void stop() {
    daemon.stop();
  }

  public void kill() {
    daemon.kill();
  }

  public void pause() {
    daemon.pause();
  }

  public void resume() {
    daemon.resume();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    daemon.kill();
    saveLog();
  }

  /** Tests delete the node's directory, and a failure often has its cause only in this log. */
  private void saveLog() {
    if (!Files.exists(log())) {
      return;
    }
    try {
      Path saved = Files.createDirectories(SAVED_LOGS.resolve(directory.getParent().getFileName()));
      Files.copy(log(), saved.resolve(directory.getFileName() + ".log"), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
