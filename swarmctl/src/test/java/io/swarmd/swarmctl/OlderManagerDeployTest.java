package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture lacks DeployStack, as managers before 0.7 do. */
class OlderManagerDeployTest {

  private static int deploy(CommandLineFixture line, Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), "services: {web: {image: nginx}}");
    return line.run("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  private static AccessGrpc.AccessImplBase failingTest(Status status) {
    return new AccessGrpc.AccessImplBase() {
      @Override
      public void testDeployment(TestDeploymentRequest request, StreamObserver<TestDeploymentResponse> observer) {
        observer.onError(status.asException());
      }
    };
  }

  @Test
  void writesNothingIfTheCheckTimesOut(@TempDir Path directory) throws IOException {
    try (CommandLineFixture line = new CommandLineFixture(failingTest(Status.DEADLINE_EXCEEDED))) {
      assertThat(deploy(line, directory)).isNotZero();
      assertThat(line.control.services).isEmpty();
    }
  }

  @Test
  void deploysIfTheManagerLacksTheCheck(@TempDir Path directory) throws IOException {
    try (CommandLineFixture line = new CommandLineFixture(failingTest(Status.UNIMPLEMENTED))) {
      assertThat(deploy(line, directory)).as(line.err).isZero();
      assertThat(line.control.services).hasSize(1);
    }
  }
}
