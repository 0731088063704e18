package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.model.backup.BackupLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeLabelsTest {

  private static final class Managers extends AccessGrpc.AccessImplBase {
    @Override
    public void testDeployment(TestDeploymentRequest request, StreamObserver<TestDeploymentResponse> observer) {
      TestDeploymentResponse.Builder answer = TestDeploymentResponse.newBuilder();
      request.getServicesList().forEach(spec -> answer.addObjectsBuilder().setKind("service")
          .setName(spec.getAnnotations().getName()).setRefusal(BackupLabels.validate(spec).orElse("")));
      observer.onNext(answer.build());
      observer.onCompleted();
    }
  }

  @Test
  void wrongLabelIsBlamedOnTheVolumeOnce(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          db: {image: postgres, volumes: ['data:/data'], deploy: {replicas: 1}}
          web: {image: nginx, volumes: ['data:/data']}
        volumes:
          data:
            labels: {swarmd.backup: every night}
        """);
    try (CommandLineFixture line = new CommandLineFixture(new Managers())) {
      assertThat(line.run("stack", "deploy", "-d", "-c", file.toString(), "shop")).isEqualTo(255);
      assertThat(line.err).containsOnlyOnce("is rejected")
          .contains("compose.yaml:6: volumes.data.labels is rejected: volume shop_data: label swarmd.backup: ");
    }
  }
}
