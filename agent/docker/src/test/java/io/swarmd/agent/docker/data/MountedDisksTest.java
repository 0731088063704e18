package io.swarmd.agent.docker.data;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.exec.TemporaryFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountedDisksTest {
  @TempDir
  private Path directory;

  private void start(String... mounts) throws IOException {
    new MountedDisks(directory.resolve("records"))
        .check(directory.resolve("disk/db"), new HostPathProbe(List.of(mounts), "", Set.of()));
  }

  @Test
  void emptyDirectoryWaitsForItsDiskUnlessTheDataWasMovedThere() throws IOException {
    String disk = "/dev/b " + directory.toRealPath() + "/disk xfs";
    Files.createDirectories(directory.resolve("disk/db"));
    start();
    start(disk);
    assertThatThrownBy(this::start).isInstanceOf(TemporaryFailure.class).hasMessageContaining("/disk is no longer mounted");
    start(disk);
    Path moved = Files.createFile(directory.resolve("disk/db/rows"));
    start();
    Files.delete(moved);
    start();
  }
}
