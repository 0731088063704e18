package io.swarmd.guides;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts daemons with the launcher, which the packages and the image use too, and reads what {@code ps} would. */
@Tag("longer")
class SecretArgumentsTest {

  @TempDir private Path directory;
  private final List<Process> daemons = new ArrayList<>();

  @AfterEach
  void stopDaemons() {
    for (Process daemon : daemons) {
      List<ProcessHandle> children = daemon.descendants().toList();
      daemon.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private Process start(String name, int port, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(Checkout.file("bin/swarmd").toString(), "--state-dir", name,
        "--listen-control-api", directory.resolve(name + ".sock").toString(), "--listen-remote-api", "127.0.0.1:" + port,
        "--hostname", name, "--executor", "process", "--data-path-addr", "none"));
    command.addAll(List.of(flags));
    ProcessBuilder launcher = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true)
        .redirectOutput(directory.resolve(name + ".log").toFile());
    launcher.environment().put("SWARMD_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    // As with the service of the packages.
    launcher.environment().put("SWARMD_FLAGS", String.join(" ", flags));
    daemons.add(launcher.start());
    return daemons.getLast();
  }

  private void awaitReady(String name) {
    await(name + " is ready")
        .untilAsserted(() -> assertThat(directory.resolve(name + ".log")).content().contains("node is ready"));
  }

  private String swarmctl(String... arguments) {
    return Output.of(new ProcessBuilder(Stream.concat(
        Stream.of(Checkout.file("bin/swarmctl").toString(), "--socket", directory.resolve("m1.sock").toString()),
        Stream.of(arguments)).toList()).directory(directory.toFile())).orFail();
  }

  private static void assertHidden(String secret, Process daemon) throws IOException {
    assertThat(secret).startsWith("SWM");
    assertThat(read(daemon.toHandle(), "cmdline")).contains("io.swarmd.swarmd.Main");
    for (ProcessHandle process : Stream.concat(Stream.of(daemon.toHandle()), daemon.descendants()).toList()) {
      assertThat(read(process, "cmdline").contains(secret)).as("in the arguments of %s", process.info()).isFalse();
      assertThat(read(process, "environ").contains(secret)).as("in the environment of %s", process.info()).isFalse();
    }
  }

  private static String read(ProcessHandle process, String file) throws IOException {
    try {
      return Files.readString(Path.of("/proc/" + process.pid(), file), StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      if (process.isAlive()) {
        throw unreadable;
      }
      return "";
    }
  }

  @Test
  void keysAndTokensWorkButDoNotStayInAnyProcess() throws IOException {
    int port = Ports.free();
    Process first = start("m1", port, "--autolock");
    awaitReady("m1");
    String token = swarmctl("cluster", "join-token", "-q", "worker");
    String key = swarmctl("cluster", "unlock-key", "default").replaceFirst("(?s).*(SWMKEY-\\S+).*", "$1");
    Files.writeString(directory.resolve("key"), key);
    swarmctl("cluster", "backup", "-o", "backup", "--restore-key-file", "key");

    Process worker = start("w1", Ports.free(), "--join-addr", "127.0.0.1:" + port, "--join-token", token);
    awaitReady("w1");
    swarmctl("service", "create", "--name", "task", "--constraint", "node.role==worker", "host", "sleep", "1000");
    await("the task runs")
        .until(() -> worker.descendants().anyMatch(child -> child.info().command().orElse("").endsWith("sleep")));
    assertHidden(token, worker);

    first.destroyForcibly().onExit().join();
    Process unlocked = start("m1", port, "--unlock-key=" + key);
    awaitReady("m1");
    assertHidden(key, unlocked);
    stopDaemons();

    Process restored = start("m2", Ports.free(), "--restore", "backup", "--restore-key", key);
    awaitReady("m2");
    assertHidden(key, restored);
    restored.destroyForcibly().onExit().join();

    try (var input = start("m2", Ports.free(), "--unlock-key-file", "-").outputWriter()) {
      input.write(key + "\n");
    }
    awaitReady("m2");
  }
}
