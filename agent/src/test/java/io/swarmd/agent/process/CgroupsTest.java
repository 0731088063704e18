package io.swarmd.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Int64Value;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which files are written in each version of the hierarchy. */
class CgroupsTest {

  private static final Resources LIMITS =
      Resources.newBuilder().setMemoryBytes(64 << 20).setNanoCpus(1_500_000_000L).build();

  @TempDir
  Path root;

  @Test
  void theUnifiedTreeHasOneGroupForATask() throws IOException {
    Files.writeString(root.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
    Files.createFile(root.resolve("cgroup.subtree_control"));
    Cgroups cgroups = Cgroups.at(root);
    assertThat(cgroups.create("t1", LIMITS, 20)).containsExactly(root.resolve("swarmd/t1/cgroup.procs"));
    assertThat(cgroups.procsFiles("t1")).containsExactly(root.resolve("swarmd/t1/cgroup.procs"));
    assertThat(root.resolve("cgroup.subtree_control")).content().isEqualTo("+cpu +memory +pids");
    assertThat(root.resolve("swarmd/cgroup.subtree_control")).content().isEqualTo("+cpu +memory +pids");
    assertThat(root.resolve("swarmd/t1/memory.max")).content().isEqualTo("67108864");
    assertThat(root.resolve("swarmd/t1/cpu.max")).content().isEqualTo("150000 100000");
    assertThat(root.resolve("swarmd/t1/pids.max")).content().isEqualTo("20");
  }

  @Test
  void aLimitWithoutItsControllerIsLeftOut() throws IOException {
    Files.writeString(root.resolve("cgroup.controllers"), "cpuset cpu io pids\n");
    Files.createFile(root.resolve("cgroup.subtree_control"));
    Cgroups.at(root).create("t1", LIMITS, 20);
    assertThat(root.resolve("cgroup.subtree_control")).content().isEqualTo("+cpu +pids");
    assertThat(root.resolve("swarmd/t1").toFile().list()).containsExactlyInAnyOrder("cpu.max", "pids.max");

    Files.writeString(root.resolve("cgroup.controllers"), "\n");
    assertThat(Cgroups.at(root).create("t2", LIMITS, 20)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
      "cgroup.controllers, swarmd/t1/memory.swap.max, , 67108864",
      "cgroup.controllers, swarmd/t1/memory.swap.max, 0, 0",
      "cgroup.controllers, swarmd/t1/memory.swap.max, -1, max",
      "other, memory/swarmd/t1/memory.memsw.limit_in_bytes, , 134217728"})
  void swapIsLimitedAsForContainers(String kind, String file, Long asked, String limit) throws IOException {
    for (String name : List.of(kind, "cgroup.subtree_control", "cpu/x", "memory/x", file)) {
      Files.createDirectories(root.resolve(name).getParent());
      Files.writeString(root.resolve(name), "max");
    }
    ResourceRequirements.Builder resources = ResourceRequirements.newBuilder().setLimits(LIMITS);
    Optional.ofNullable(asked).map(Int64Value::of).ifPresent(resources::setSwapBytes);
    Cgroups.at(root).limitSwap("t1", resources.build());
    assertThat(root.resolve(file)).hasContent(limit);
  }

  @Test
  void inTheOlderKindEachControllerHasItsOwn() throws IOException {
    Files.createDirectory(root.resolve("memory"));
    Files.createDirectory(root.resolve("cpu"));
    Cgroups cgroups = Cgroups.at(root);
    assertThat(cgroups.create("t1", LIMITS, 0)).containsExactly(
        root.resolve("memory/swarmd/t1/cgroup.procs"), root.resolve("cpu/swarmd/t1/cgroup.procs"));
    assertThat(root.resolve("memory/swarmd/t1/memory.limit_in_bytes")).content().isEqualTo("67108864");
    assertThat(root.resolve("cpu/swarmd/t1/cpu.cfs_period_us")).content().isEqualTo("100000");
    assertThat(root.resolve("cpu/swarmd/t1/cpu.cfs_quota_us")).content().isEqualTo("150000");
    assertThat(cgroups.procsFiles("t2")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"cgroup.controllers, swarmd/t1/memory.events", "memory/x, memory/swarmd/t1/memory.oom_control"})
  void theKernelCountsWhatItKills(String kind, String counts) throws IOException {
    Files.createDirectory(root.resolve("cpu"));
    Files.createFile(Files.createDirectories(root.resolve(kind).getParent()).resolve(Path.of(kind).getFileName()));
    Files.writeString(root.resolve("cgroup.subtree_control"), "");
    Cgroups cgroups = Cgroups.at(root);
    assertThat(cgroups.ranOutOfMemory("t1")).isFalse();
    Path file = root.resolve(counts);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "oom 4\noom_kill 0\n");
    assertThat(cgroups.ranOutOfMemory("t1")).isFalse();
    Files.writeString(file, "oom 4\noom_kill 12\n");
    assertThat(cgroups.ranOutOfMemory("t1")).isTrue();
  }

  @Test
  void withoutEitherNothingIsLimited() {
    assertThat(Cgroups.at(root).controllers()).isEmpty();
  }

  @Test
  void groupsThatOnlyCountLeaveTheProcessorsAlone() throws IOException {
    for (String controller : List.of("memory", "cpu", "cpuacct")) {
      Files.createDirectory(root.resolve(controller));
    }
    assertThat(Cgroups.at(root).createForCounters("t1"))
        .containsExactly(root.resolve("cpuacct/swarmd/t1/tasks"), root.resolve("memory/swarmd/t1/tasks"));

    Files.createFile(root.resolve("cgroup.controllers"));
    Files.createFile(root.resolve("cgroup.subtree_control"));
    assertThat(Cgroups.at(root).createForCounters("t1")).containsExactly(root.resolve("swarmd/t1/cgroup.procs"));
  }

  @Test
  void groupsThatOnlyCountMayBeRefused() throws IOException {
    Files.createFile(root.resolve("cgroup.controllers"));
    Files.createDirectory(root.resolve("cgroup.subtree_control"));
    assertThat(Cgroups.at(root).createForCounters("t1")).isEmpty();
  }

  @Test
  void oldGroupsOfUnknownTasksAreDeleted() throws IOException {
    Files.createDirectory(root.resolve("cpu"));
    Path parent = root.resolve("memory/swarmd");
    for (String task : List.of("old", "known", "young")) {
      Files.setLastModifiedTime(Files.createDirectories(parent.resolve(task)), FileTime.fromMillis(1000));
    }
    Files.setLastModifiedTime(parent.resolve("young"), FileTime.fromMillis(3000));
    Cgroups.at(root).deleteAbandoned(Set.of("known"), Instant.ofEpochMilli(2000));
    assertThat(parent.toFile().list()).containsExactlyInAnyOrder("known", "young");
  }
}
