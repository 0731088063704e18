package io.swarmd.agent.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnTagsTest {

  @Test
  void aTagIsOwnAcrossRestartsUntilTheUserMovesIt(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("tags");
    new OwnTags(file).add("app:latest", "sha256:one");
    assertThat(new OwnTags(file).isOwn("docker.io/library/app", "sha256:one")).isTrue();
    assertThat(new OwnTags(file).isOwn("app:latest", "sha256:two")).isFalse();
    assertThat(new OwnTags(file).isOwn("app:latest", "sha256:one")).isFalse();
  }
}
