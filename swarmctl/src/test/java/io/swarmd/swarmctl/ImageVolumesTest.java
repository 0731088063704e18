package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.DescribeImageResponse;
import io.swarmd.api.v1.ImagesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageVolumesTest {

  private static final class Images extends ImagesGrpc.ImagesImplBase {
    @Override
    public void describe(DescribeImageRequest request, StreamObserver<DescribeImageResponse> answer) {
      DescribeImageResponse.Builder found = DescribeImageResponse.newBuilder();
      if (request.getReference().equals("postgres:latest")) {
        found.addImagesBuilder().addVolumes("/data");
      }
      answer.onNext(found.build());
      answer.onCompleted();
    }
  }

  @Test
  void deployWarnsOfAVolumeThatOnlyTheImageDeclares(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("compose.yaml"), """
        services:
          forgetful: {image: postgres}
          mounted: {image: postgres, tmpfs: /data/}
          dump: {image: postgres, deploy: {mode: replicated-job}}
          web: {image: nginx}
        """);
    try (CommandLineFixture line = new CommandLineFixture(new Images())) {
      line.shows("stack", "deploy", "--resolve-image", "never", "-c", file.toString(), "shop");

      assertThat(line.err.lines().filter(text -> text.contains("has an image with"))).singleElement().asString()
          .contains("compose.yaml:2: services.forgetful has an image with the volume /data, which is empty for each new task");
    }
  }
}
