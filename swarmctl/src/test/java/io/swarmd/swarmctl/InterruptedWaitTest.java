package io.swarmd.swarmctl;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.StackRevision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A signal ends the real process while it waits for a stack whose tasks never start. */
@Tag("longer")
@Timeout(TEST_SECONDS)
class InterruptedWaitTest {

  @Test
  void saysThatTheUpdateContinues(@TempDir Path directory) throws IOException, InterruptedException {
    Path socket = directory.resolve("m.sock");
    Path output = directory.resolve("output");
    Path file = Files.writeString(directory.resolve("compose.yaml"), "services: {web: {image: nginx}}\n");
    ProcessBuilder deploy = SwarmctlProcess.of(
        "--socket", socket.toString(), "stack", "deploy", "--wait", "--resolve-image", "never", "-c", file.toString(), "shop");
    deploy.environment().put("DOCKER_HOST", "unix://" + directory.resolve("none"));

    try (FakeManager manager = new FakeManager(socket)) {
      manager.deploys.state = StackRevision.State.APPLYING;
      Process process = deploy.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      try {
        await().untilAsserted(() -> assertThat(output).content().contains("overall progress"));
      } finally {
        process.destroy();
      }

      assertThat(process.waitFor()).isNotZero();
      assertThat(output).content()
          .endsWith("No longer waiting: managers continue the deploy of stack shop; see 'stack history shop'\n");
    }
  }
}
