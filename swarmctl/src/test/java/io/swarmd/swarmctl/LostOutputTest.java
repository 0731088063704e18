package io.swarmd.swarmctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Writes to the real process's standard output fail. */
class LostOutputTest {

  private final ProcessBuilder version = SwarmctlProcess.of("version");

  @Test
  void fullDiskFailsTheCommand() throws IOException, InterruptedException {
    Process process = version.redirectOutput(new File("/dev/full")).start();
    assertThat(process.getErrorStream()).asString(UTF_8).contains("cannot write to standard output");
    assertThat(process.waitFor()).isEqualTo(255);
  }

  @Test
  void closedPipeIsNotAFailure() throws IOException, InterruptedException {
    Process process = version.start();
    process.getInputStream().close();
    assertThat(process.waitFor()).isZero();
  }
}
