package io.swarmd.takeover.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.takeover.EngineFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whichever bit of a log is changed, the log is not accepted as a different one. */
@Tag("longer")
class DamagedLogTest {

  @TempDir
  private Path base;

  @Test
  @Tag("takeover-4")
  void anyBitFlipIsDetectedOrHarmless() throws IOException {
    EngineFiles files = new EngineFiles(base, "thecluster", new KnownManager("self", "198.51.100.2:2377"))
        .create(Cluster.newBuilder().setId("thecluster").build());
    Path log = files.log().getFirst();
    byte[] content = Files.readAllBytes(log);
    LogTail whole = LogReader.read(log.getParent(), 0);
    int noticed = 0;
    for (int at = 0; at < files.used(); at++) {
      byte flipped = (byte) (1 << at % Byte.SIZE);
      content[at] ^= flipped;
      Files.write(log, content);
      content[at] ^= flipped;
      try {
        LogTail read = LogReader.read(log.getParent(), 0);
        assertThat(read.unfinished() || read.equals(whole)).as("byte %d", at).isTrue();
      } catch (DamagedFile damaged) {
        assertThat(damaged).hasMessageContaining(log.toString());
        noticed++;
      }
    }
    assertThat(noticed).isGreaterThan(files.used() * 8 / 10);
  }
}
