package io.swarmd.agent.docker.data;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.docker.capture.KeptCopies;
import io.swarmd.agent.docker.capture.Round;
import io.swarmd.restic.Cancellation;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A process pauses a writer on a real Engine for a backup, and is killed or hangs meanwhile. No other daemon follows it. */
@Tag("longer")
@Timeout(300)
class PauseGuardTest {

  private static final String EXCEEDED = "the limit is exceeded";
  private static final Duration NEVER = Duration.ofHours(1);

  private static Folder folder;
  private static Machine machine;
  private static Engine engine;

  @TempDir
  private Path directory;
  private ServerSocketChannel relay;
  private Process daemon;
  /** Until then, the daemon waits for the response to its request to pause. */
  private final CompletableFuture<Void> pauseAnswered = new CompletableFuture<>();

  /** The daemon. */
  static final class Backup {

    private Backup() {}

    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0]);
      Path data = Path.of(arguments[1]);
      try (var client = new io.swarmd.agent.docker.engine.Engine("unix://" + directory.resolve("relay.sock"));
          KeptCopies copies = new KeptCopies(directory.resolve("copies")); Round round = copies.beginRound(new Cancellation())) {
        new WriterPause(client, new PausedContainers(client, directory.resolve("paused-containers")),
            Map.of(new DataFiles("data", data, false), round.add("data", data)),
            Duration.parse(arguments[2]), EXCEEDED).run(new Cancellation());
      }
    }
  }

  @BeforeAll
  static void startWriter() throws IOException {
    Machine.needPrograms();
    folder = Folder.create();
    machine = Machine.start("alpha", folder.path());
    engine = new Engine(machine, folder.path().resolve("engine"));
    EngineImage.importInto(engine);
    engine.docker("run", "-d", "--name=writer", "--network=none", "-v", "data:/data", EngineImage.NAME, "bash", "-c",
        "while echo row >> /data/rows; do sleep 0.05; done").orFail();
  }

  @AfterAll
  static void stopEngine() throws IOException {
    if (folder != null) {
      engine.docker("rm", "-f", "writer");
      engine.close();
      machine.close();
      folder.close();
    }
  }

  @BeforeEach
  void startRelay() throws IOException {
    relay = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(directory.resolve("relay.sock")));
    Thread.startVirtualThread(this::relayConnections);
  }

  @AfterEach
  void stopDaemon() throws IOException {
    daemon.descendants().forEach(ProcessHandle::destroyForcibly);
    daemon.destroyForcibly().onExit().join();
    pauseAnswered.complete(null);
    relay.close();
    engine.docker("unpause", "writer");
  }

  @Test
  void killedDaemonEndsThePauseAtOnce() throws IOException {
    backUp(NEVER);
    await().until(PauseGuardTest::isPaused);
    List<ProcessHandle> children = daemon.children().toList();

    // As "systemctl kill" does.
    String daemonCgroups = cgroups(daemon.toHandle());
    for (ProcessHandle child : children) {
      if (cgroups(child).equals(daemonCgroups)) {
        child.destroyForcibly();
      }
    }
    daemon.destroyForcibly();

    await().until(() -> !isPaused());
    engine.in("writer", "true").orFail();
    await().until(() -> children.stream().noneMatch(child -> child.info().command().isPresent()));
  }

  @Test
  void hungDaemonEndsThePauseAtItsLimitAndFailsTheBackup() throws Exception {
    backUp(Duration.ofSeconds(5));
    await().until(PauseGuardTest::isPaused);

    await().until(() -> !isPaused());
    pauseAnswered.complete(null);

    assertThat(daemon.waitFor()).isNotZero();
    assertThat(directory.resolve("daemon.log")).content().contains(EXCEEDED);
    assertThat(isPaused()).isFalse();
  }

  @Test
  void finishedBackupLeavesNoGuard() throws Exception {
    backUp(NEVER);
    await().until(PauseGuardTest::isPaused);
    ProcessHandle guard = daemon.children().findFirst().orElseThrow();

    pauseAnswered.complete(null);

    assertThat(daemon.waitFor()).as(Files.readString(directory.resolve("daemon.log"))).isZero();
    assertThat(guard.isAlive()).isFalse();
    assertThat(isPaused()).isFalse();
  }

  private void backUp(Duration limit) throws IOException {
    String data = engine.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "data").orFail();
    daemon = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path"),
        Backup.class.getName(), directory.toString(), data, limit.toString())
        .redirectErrorStream(true).redirectOutput(directory.resolve("daemon.log").toFile()).start();
  }

  private static boolean isPaused() {
    return Boolean.parseBoolean(engine.docker("inspect", "-f", "{{.State.Paused}}", "writer").orFail());
  }

  private static String cgroups(ProcessHandle process) throws IOException {
    return Files.readString(Path.of("/proc/" + process.pid(), "cgroup"));
  }

  private void relayConnections() {
    try {
      while (true) {
        SocketChannel client = relay.accept();
        SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(URI.create(engine.address()).getPath()));
        AtomicBoolean pauses = new AtomicBoolean();
        Thread.startVirtualThread(() -> copy(client, server, pauses));
        Thread.startVirtualThread(() -> copy(server, client, pauses));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void copy(SocketChannel from, SocketChannel to, AtomicBoolean pauses) {
    try (from; to) {
      for (ByteBuffer part = ByteBuffer.allocate(1 << 16); from.read(part) >= 0; part.clear()) {
        if (new String(part.array(), 0, part.position(), StandardCharsets.ISO_8859_1).contains("/pause HTTP")) {
          pauses.set(true);
        } else if (pauses.get()) {
          pauseAnswered.join();
        }
        to.write(part.flip());
      }
    } catch (IOException closed) {
      // One side has left.
    }
  }
}
