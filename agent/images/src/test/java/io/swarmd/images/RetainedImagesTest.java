package io.swarmd.images;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedImagesTest {

  private Instant now = Instant.EPOCH;

  @Test
  void aFullDiskLosesTheLeastRecentlyUsedArchive(@TempDir Path directory) throws IOException {
    RetainedImages retained = new RetainedImages(directory.resolve("retained"), () -> now, () -> -1);
    List<String> ids = Stream.of("a", "b", "c").map(digit -> Blob.ofHex(digit.repeat(64))).toList();
    for (String id : ids) {
      retained.add(id, Files.writeString(directory.resolve(id), "archive"));
      retained.markUsed(id);
      now = now.plusSeconds(1);
    }
    retained.markUsed(ids.getFirst());

    retained.trim();

    assertThat(retained.ids()).containsExactly(ids.getFirst(), ids.getLast());
  }
}
