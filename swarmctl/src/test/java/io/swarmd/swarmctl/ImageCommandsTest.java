package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.ListImagesRequest;
import io.swarmd.api.v1.ListImagesResponse;
import io.swarmd.api.v1.PruneImagesRequest;
import io.swarmd.api.v1.PruneImagesResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Images of all nodes (docs/reference/control/swarmctl.md, 18.9). */
class ImageCommandsTest {

  private static final String W1 = """
      node_id: 'n1' node_name: 'w1' images { id: 'sha256:0123456789abcdef' names: 'myapp:1' names: 'myapp:latest'
        size: 233832448 created_seconds: 1795230000 in_use: true digests: 'sha256:built' }
      images { id: 'sha256:fedcba9876543210' size: 1024 created_seconds: 1795230000 }
      """;

  private final List<PruneImagesRequest> prunes = new ArrayList<>();
  private final CommandLineFixture line = new CommandLineFixture(new Images());

  @AfterEach
  void close() {
    line.close();
  }

  private final class Images extends ImagesGrpc.ImagesImplBase {

    @Override
    public void list(ListImagesRequest request, StreamObserver<ListImagesResponse> answer) {
      answer.onNext(parse("nodes { " + W1 + " } nodes { node_id: 'n2' node_name: 'w2' error: 'the node is down' }",
          ListImagesResponse.class));
      answer.onCompleted();
    }

    @Override
    public void prune(PruneImagesRequest request, StreamObserver<PruneImagesResponse> answer) {
      prunes.add(request);
      answer.onNext(parse("nodes { " + W1 + " } freed: 1536", PruneImagesResponse.class));
      answer.onCompleted();
    }
  }

  private static <T extends Message> T parse(String text, Class<T> type) {
    try {
      return TextFormat.parse(text, type);
    } catch (TextFormat.ParseException wrong) {
      throw new IllegalArgumentException(wrong);
    }
  }

  @Test
  void listsImagesPerNode() {
    assertThat(line.shows("image", "ls")).isEqualTo("""
        Node  Image                  ID            Size     In Use  Created
        ----  -----                  --            ----     ------  -------
        w1    myapp:1, myapp:latest  0123456789ab  223 MiB  yes     12 minutes ago
        w1    <none>                 fedcba987654  1 KiB    no      12 minutes ago
        """);
    assertThat(line.err).isEqualTo("Cannot list images on w2: the node is down\n");
    assertThat(line.shows("image", "ls", "--node", "w2", "--quiet")).isEmpty();
    line.fails("there is no node w3 that has images", "image", "ls", "--node", "w3");
  }

  @Test
  void pruneRequiresConfirmation() {
    assertThat(line.run("image", "prune")).isEqualTo(255);
    assertThat(line.err).endsWith("Continue? [y/N] Error: nothing was removed: without a terminal, confirm with --force\n");
    assertThat(prunes).isEmpty();
    line.typed = "y";
    assertThat(line.shows("image", "prune")).isEqualTo("w1: myapp:1, myapp:latest\nw1: fedcba987654\nFreed: 1.5 KiB\n");
    assertThat(line.shows("image", "prune", "--dry-run")).endsWith("Would free: 1.5 KiB\n");
    line.typed = "";
    line.shows("image", "prune", "--force");
    assertThat(prunes.stream().map(PruneImagesRequest::getDryRun)).containsExactly(false, true, false);
  }
}
