package io.swarmd.swarmd;

import io.grpc.ManagedChannel;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.v1.DescribeReplicaRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.testtools.CallDeadline;
import io.swarmd.testtools.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A swarmd process on loopback; its output goes to a file beside its state directory. */
final class Daemon implements AutoCloseable {

  private static final int CALL_SECONDS = 20;
  /** Without the jar of swarmctl: its manifest adds a second logger. */
  private static final String CLASS_PATH = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
      .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("swarmctl-"))
      .collect(Collectors.joining(File.pathSeparator));

  private static final List<String> PASSED_PROPERTIES =
      List.of("program.java", "start-up-cache.classes-only", "logback.configurationFile", "test.log");

  private final Path base;
  private final String name;
  private final String host;
  private final int port;
  private Process process;
  private ManagedChannel channel;

  Daemon(Path base, String name) throws IOException {
    this(base, name, "127.0.0.1");
  }

  Daemon(Path base, String name, String host) throws IOException {
    this.host = host;
    this.base = base;
    this.name = name;
    this.port = Ports.free();
  }

  /** The program with these arguments. */
  static ProcessBuilder command(String... arguments) {
    return new ProcessBuilder(java(Main.class, arguments));
  }

  /** Runs a class of the tests' class path, with the properties that the build has set. */
  static List<String> java(Class<?> main, String... arguments) {
    List<String> words = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1", "-Djdk.virtualThreadScheduler.parallelism=32"));
    if (main != Main.class) {
      PASSED_PROPERTIES.stream().filter(name -> System.getProperty(name) != null)
          .forEach(name -> words.add("-D" + name + "=" + System.getProperty(name)));
    }
    words.addAll(List.of("-cp", main == Main.class ? CLASS_PATH : System.getProperty("java.class.path"), main.getName()));
    words.addAll(List.of(arguments));
    return words;
  }

  /** Runs the program with flags. */
  interface Launch {
    Process begin(List<String> flags) throws IOException;
  }

  Daemon start(String... more) throws IOException {
    return start(flags -> command(flags.toArray(String[]::new)).redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(base.resolve(name + ".log").toFile())).start(), more);
  }

  Daemon start(Launch launch, String... more) throws IOException {
    List<String> flags = new ArrayList<>(List.of("--state-dir", state().toString(), "--listen-control-api",
        socket().toString(), "--listen-remote-api", address(), "--hostname", name));
    flags.addAll(List.of(more));
    if (!flags.contains("--executor")) {
      flags.addAll(0, List.of("--executor", "hollow"));
    }
    process = launch.begin(flags);
    channel = ControlSocket.channel(socket()).build();
    return this;
  }

  String name() {
    return name;
  }

  Path state() {
    return base.resolve(name);
  }

  Path socket() {
    return base.resolve(name + ".sock");
  }

  String address() {
    return host + ":" + port;
  }

  ControlGrpc.ControlBlockingStub control() {
    return ControlGrpc.newBlockingStub(channel).withInterceptors(new CallDeadline(CALL_SECONDS));
  }

  /** The version of its own copy of the state. */
  long version() {
    return ReplicaGrpc.newBlockingStub(channel).withInterceptors(new CallDeadline(CALL_SECONDS))
        .describeReplica(DescribeReplicaRequest.getDefaultInstance()).getVersion();
  }

  boolean hasExited() {
    return process != null && !process.isAlive();
  }

  /** Ends it like kill -9 or a power failure; {@link #awaitEnd} waits for its end. */
  void kill() {
    process.destroyForcibly();
  }

  /** Asks it to stop. */
  void stop() {
    process.destroy();
  }

  /** Stops it, and returns its exit code; 0 if it was never started. */
  int end() throws InterruptedException {
    if (process == null) {
      return 0;
    }
    stop();
    return process.waitFor();
  }

  void awaitEnd() throws InterruptedException {
    process.waitFor();
    channel.shutdownNow();
  }

  @Override
  public void close() throws InterruptedException {
    if (process != null) {
      kill();
      awaitEnd();
    }
  }
}
