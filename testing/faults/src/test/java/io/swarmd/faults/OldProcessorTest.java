package io.swarmd.faults;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the programs, with the start-up caches of this build, on an emulated x86-64 processor of the first generation. It has
 * neither AVX nor SSE 4.
 */
@Needs("qemu-x86_64")
@EnabledOnOs(architectures = "amd64")
@Tag("on-change")
class OldProcessorTest {

  private static final Duration EMULATION_TIMEOUT = Duration.ofMinutes(5);

  @TempDir private Path base;

  /** The launchers take the Java of {@code JAVA_HOME}. */
  @BeforeEach
  void emulateJava() throws IOException {
    Path real = Path.of(System.getProperty("java.home"));
    Path java = Files.createDirectories(base.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nexec qemu-x86_64 -cpu qemu64 '" + real.resolve("bin/java") + "' \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Files.copy(real.resolve("release"), base.resolve("jdk/release"));
  }

  @Test
  void aManagerStartsAndSwarmctlCreatesAService() throws Exception {
    String socket = base.resolve("m.sock").toString();
    Process manager = start("swarmd", "--state-dir", base.resolve("state").toString(), "--listen-control-api", socket,
        "--listen-remote-api", "127.0.0.1:" + Ports.free(), "--executor", "hollow", "--election-tick", "100");
    try {
      // Emulated commands are slow, so the waiting is done on the real processor.
      await("a ready node").atMost(EMULATION_TIMEOUT).pollInterval(Duration.ofSeconds(1))
          .failFast(() -> assertThat(manager.isAlive()).as(output("swarmd")).isTrue())
          .until(() -> isReady(socket));

      Process create = start("swarmctl", "--socket", socket, "service", "create", "--name", "web", "--image", "host");
      assertThat(create.waitFor(EMULATION_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(create.exitValue()).as(output("swarmctl")).isZero();
    } finally {
      manager.destroyForcibly().waitFor();
    }
  }

  private static boolean isReady(String socket) throws IOException {
    List<String> command = new ArrayList<>(new BuiltProgram("swarmctl").command());
    command.addAll(List.of("--socket", socket, "node", "ls"));
    return new String(new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream().readAllBytes())
        .contains(" READY ");
  }

  /** With {@code AOTMode=on}, Java exits if it cannot use the cache. Without a cache the test would prove nothing. */
  private Process start(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(new BuiltProgram(program).with("-XX:AOTMode=on").command());
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(base.toFile()).redirectErrorStream(true)
        .redirectOutput(base.resolve(program + ".log").toFile());
    builder.environment().put("JAVA_HOME", base.resolve("jdk").toString());
    return builder.start();
  }

  private String output(String program) throws IOException {
    return Files.readString(base.resolve(program + ".log"));
  }
}
