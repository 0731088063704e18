package io.swarmd.agent.docker.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.HostPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostPathProbeTest {

  @TempDir
  private Path directory;

  private HostPath inspect(String path, String... mounts) {
    return new HostPathProbe(List.of(mounts), "boot").inspect("shop:" + directory.resolve(path));
  }

  @Test
  void onlyFilesCountAsContent() throws IOException {
    assertThat(inspect("app/db").getState()).isEqualTo(HostPath.State.MISSING);
    Files.createSymbolicLink(directory.resolve("link"), directory.resolve("app"));
    assertThat(inspect("link/db").getState()).as("its disk may not be mounted").isEqualTo(HostPath.State.UNKNOWN);
    Files.createDirectories(directory.resolve("app/db"));
    assertThat(inspect("link").getState()).isEqualTo(HostPath.State.EMPTY);
    Files.createFile(directory.resolve("app/db/rows"));
    assertThat(List.of("link", "app/db/rows")).allMatch(path -> inspect(path).getState() == HostPath.State.CONTENT);
    assertThat(inspect("link").getFileId()).isEqualTo(inspect("app").getFileId()).isNotEqualTo(inspect("app/db").getFileId());
    assertThat(inspect("/dev/null").getState()).isEqualTo(HostPath.State.SPECIAL);
  }

  @Test
  void deepestMountDecidesTheFileSystem() throws IOException {
    Files.createDirectories(directory.resolve("my nas/disk"));
    String nas = directory.toRealPath() + "/my\\040nas";
    String[] mounts = {"auto " + nas + " autofs", "nas:/ " + nas + " nfs4", "/dev/b " + nas + "/disk xfs", "/dev/a / ext4"};

    assertThat(List.of("my nas", "my nas/new", "my nas/disk/new", "other")).map(path -> inspect(path, mounts).getOnNetwork())
        .containsExactly(true, true, false, false);
  }
}
