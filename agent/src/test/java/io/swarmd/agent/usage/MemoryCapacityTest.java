package io.swarmd.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryCapacityTest {

  @Test
  void theLowestLimitAboveASliceCounts(@TempDir Path root) throws IOException {
    Files.createFile(root.resolve("cgroup.controllers"));
    Files.writeString(Files.createDirectories(root.resolve("a.slice/a-b.slice")).resolve("memory.max"), "max\n");
    Files.writeString(root.resolve("a.slice/memory.max"), "4096\n");
    KernelFiles files = new KernelFiles(root, root, KernelFiles::text);
    assertThat(MemoryCapacity.ofCgroup(files, "a-b.slice")).hasValue(4096);
    assertThat(MemoryCapacity.ofCgroup(files, "/docker")).isEmpty();
  }
}
