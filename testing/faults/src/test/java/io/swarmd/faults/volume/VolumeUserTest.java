package io.swarmd.faults.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeUserTest {

  @TempDir
  private Path directory;

  private List<String> violations(String written, String acknowledged) throws IOException {
    Files.writeString(directory.resolve("lines"), written);
    Files.writeString(directory.resolve("data.acknowledged"), acknowledged);
    return new VolumeUser("writer", "data", 1, true, directory).violations(directory);
  }

  @Test
  void aLineNeedNotBeAcknowledgedNorComplete() throws IOException {
    assertThat(violations("1 a\n2 a\n3", "1 a\n")).isEmpty();
  }

  @Test
  void anAcknowledgedLineMayNotBeLost() throws IOException {
    assertThat(violations("1 a\n", "1 a\n2 a\n")).containsExactly("volume data lost the line '2 a'");
  }

  @Test
  void twoWritersWouldUseTheSameNumber() throws IOException {
    assertThat(violations("1 a\n2 a\n2 b\n", "1 a\n2 a\n2 b\n")).containsExactly("volume data has '2 b' as line 3");
  }
}
