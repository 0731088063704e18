package io.swarmd.swarmctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {

  @Test
  void writesToAFileSystemWithoutPosixAttributes(@TempDir Path directory) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      try (AtomicFile file = AtomicFile.create(zip.getPath("/backup"))) {
        file.write(new byte[] {7});
        file.keep();
      }
      assertThat(Files.readAllBytes(zip.getPath("/backup"))).containsExactly(7);
    }
  }
}
