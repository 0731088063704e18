package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.stack.DeployRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeLabelsTest {

  private static List<ServiceSpec> validate(DeployStackRequest request, DeployStackResponse.Builder response) {
    DeployRequests.specs(request).forEach(spec -> response.setOutcome(DeployStackResponse.Outcome.REJECTED).addObjectsBuilder()
        .setKind("service").setName(spec.getAnnotations().getName()).setRefusal(BackupLabels.validate(spec).orElse("")));
    return List.of();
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
    try (CommandLineFixture line = new CommandLineFixture()) {
      line.deploys.rules = VolumeLabelsTest::validate;
      assertThat(line.run("stack", "deploy", "-d", "-c", file.toString(), "shop")).isEqualTo(255);
      assertThat(line.err).containsOnlyOnce("is rejected")
          .contains("compose.yaml:6: volumes.data.labels is rejected: volume shop_data: label swarmd.backup: ");
    }
  }
}
