package io.swarmd.swarmctl.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.files.PackedFiles;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentFileTest {

  @Test
  void readsAFileSystemWithoutPosixAttributes(@TempDir Path directory) throws Exception {
    try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      Path site = Files.createDirectory(zip.getPath("/site"));
      Files.writeString(site.resolve("a b+c.sh"), "true");

      SentFile sent = SentFile.read(site, Set.of(), Set.of());

      PackedFile script = PackedFiles.unpack(sent.data()).getFolder().getFiles(0);
      assertThat(PackedFiles.path(script.getName())).hasToString("a b+c.sh");
      assertThat(script.getMode()).isEqualTo(0755);
      assertThat(sent.isPrivate()).isTrue();
    }
  }
}
