package io.swarmd.swarmctl.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreKeyCopyTest {

  @TempDir
  private Path home;

  @Test
  void eachSwarmKeepsAPrivateFile() throws IOException {
    Path first = RestoreKeyCopy.save(home, "first", () -> "SWMKEY-1-a+/");
    Path second = RestoreKeyCopy.save(home, "second", () -> "SWMKEY-1-b");

    assertThat(RestoreKeyCopy.save(home, "first", () -> "SWMKEY-1-c")).isEqualTo(first)
        .hasContent("export RESTORE_KEY='SWMKEY-1-a+/'");
    assertThat(second).hasContent("export RESTORE_KEY='SWMKEY-1-b'");
    assertThat(Files.getPosixFilePermissions(first)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void invalidResponseWritesNothing() {
    assertThatThrownBy(() -> RestoreKeyCopy.save(home, "a/b", () -> "SWMKEY-1-a")).hasMessageContaining("invalid id or key");
    assertThatThrownBy(() -> RestoreKeyCopy.save(home, "first", () -> "")).hasMessageContaining("invalid id or key");
    assertThat(home.resolve("swarmd")).isEmptyDirectory();
  }
}
