package io.swarmd.swarmd.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftDirectoriesTest {
  @TempDir Path root;

  @Test
  void aRebuildThatWasInterruptedEarlyIsDiscarded() throws IOException {
    Files.createDirectories(root.resolve("raft/old"));
    Files.createDirectories(root.resolve("raft-rebuilt/new"));

    new RaftDirectories(root).finishRebuild();

    assertThat(root.toFile().list()).containsExactly("raft");
    assertThat(root.resolve("raft/old")).exists();
  }

  @Test
  void noRepairOverwritesTheFilesOfAnother() throws IOException {
    RaftDirectories directories = new RaftDirectories(root);
    Files.createDirectories(root.resolve("raft/old"));
    Files.createDirectories(root.resolve("raft-rebuilt/new"));

    directories.setAside(Instant.EPOCH);
    directories.finishRebuild();
    directories.setAside(Instant.EPOCH);

    assertThat(root.resolve("raft-damaged-19700101-000000/old")).exists();
    assertThat(root.resolve("raft-damaged-19700101-000000-2/new")).exists();
  }
}
