package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefaultEngineAddressTest {

  @TempDir
  Path root;

  private void add(String socket) throws IOException {
    Path file = root.resolve(socket);
    Files.createDirectories(file.getParent());
    Files.createFile(file);
  }

  @Test
  @Tag("podman-1")
  void dockerComesFirstAndPodmanIsFoundWithoutIt() throws IOException {
    assertThat(DefaultEngineAddress.find(root, false)).isEmpty();
    add("run/podman/podman.sock");
    assertThat(DefaultEngineAddress.find(root, false)).contains("unix:///run/podman/podman.sock");
    add("var/run/docker.sock");
    assertThat(DefaultEngineAddress.find(root, false)).contains("unix:///var/run/docker.sock");
  }

  /** A node that offers the Docker API at Docker's own address must not take itself for an Engine. */
  @Test
  void aSocketOfThisNodeIsNoEngine() throws IOException {
    add("run/podman/podman.sock");
    add("var/run/docker.sock");
    assertThat(DefaultEngineAddress.find(root, true)).contains("unix:///run/podman/podman.sock");
  }
}
