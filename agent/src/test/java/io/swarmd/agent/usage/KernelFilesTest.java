package io.swarmd.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.TaskCounters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The meters of containers and processes, on trees of files like the kernel's. */
class KernelFilesTest {

  private static final String ID = "c0".repeat(32);
  private static final String OTHER = "d1".repeat(32);
  private static final String INTERFACES = """
      Inter-|   Receive                                                |  Transmit
       face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
          lo:    9999       9    0    0    0     0          0         0     9999       9    0    0    0     0       0          0
        eth0:12345678900    7    0    0    0     0          0         0      200       2    0    0    0     0       0          0
        eth1:     100       1    0    0    0     0          0         0       30       1    0    0    0     0       0          0
      """;
  private static final TaskCounters ALL = TaskCounters.newBuilder().setCpuNanos(5_000_000).setMemoryBytes(700)
      .setMemoryWithCacheBytes(1000).setReceivedBytes(12_345_679_000L).setSentBytes(230).setDiskReadBytes(11)
      .setDiskWrittenBytes(22).build();
  private static final TaskCounters WITHOUT_NETWORK = ALL.toBuilder().clearReceivedBytes().clearSentBytes().build();

  @TempDir
  Path root;
  private KernelFiles files;
  private final List<Path> opened = new ArrayList<>();

  @BeforeEach
  void countOpenedFiles() {
    files = new KernelFiles(root.resolve("proc"), root.resolve("cgroup"), file -> {
      opened.add(file);
      return KernelFiles.text(file);
    });
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  private void unifiedGroup(String path, String members) throws IOException {
    write("cgroup/cgroup.controllers", "cpu io memory\n");
    write("cgroup/" + path + "/cgroup.procs", members);
    write("cgroup/" + path + "/cpu.stat", "usage_usec 5000\nuser_usec 4000\n");
    write("cgroup/" + path + "/memory.current", "1000\n");
    write("cgroup/" + path + "/memory.stat", "active_file 50\n".repeat(200) + "inactive_file 300\n");
    write("cgroup/" + path + "/io.stat", "8:0 rbytes=10 wbytes=20 rios=1 wios=2\n8:16 rbytes=1 wbytes=2 rios=1 wios=1\n");
  }

  private void process(long pid, String groups) throws IOException {
    write("proc/" + pid + "/cgroup", groups);
    write("proc/" + pid + "/net/dev", INTERFACES);
  }

  /** Has four times the ticks, and 2 KiB of memory beside 1 KiB of mapped files. */
  private void process(long pid, long parent, long session, long ticks) throws IOException {
    write("proc/" + pid + "/stat", "%d (a) b (c) S %d 1 %d 0 -1 0 0 0 0 0 %d %d %d %d 20 0 1 0 77 0 0\n"
        .formatted(pid, parent, session, ticks, ticks, ticks, ticks));
    write("proc/" + pid + "/status", "Name:\ta\nVmRSS:\t       3 kB\nRssAnon:\t       2 kB\nRssFile:\t       1 kB\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker/ID", "system.slice/docker-ID.scope", "machine.slice/libpod-ID.scope"})
  void version2HasOneGroup(String path) throws IOException {
    unifiedGroup(path.replace("ID", ID), "");
    process(7, "0::/" + path.replace("ID", ID) + "/init.scope\n");
    assertThat(new ContainerMeter(files, ID, 7, true).read()).contains(ALL);
    assertThat(new ContainerMeter(files, ID, 7, false).read()).contains(WITHOUT_NETWORK);
  }

  @Test
  void version1HasAGroupForEachController() throws IOException {
    process(7, "4:memory:/user/docker/ID\n3:cpu,cpuacct:/docker/ID\n2:blkio:/docker/ID\n0::/\n".replace("ID", ID));
    write("cgroup/cpuacct/docker/" + ID + "/cpuacct.usage", "5000000\n");
    write("cgroup/memory/user/docker/" + ID + "/memory.usage_in_bytes", "1000\n");
    write("cgroup/memory/user/docker/" + ID + "/memory.stat", "inactive_file 1\ntotal_inactive_file 300\n");
    String disk = "cgroup/blkio/docker/" + ID + "/blkio.throttle.io_service_bytes_recursive";
    write(disk, "8:0 Read 10\n8:0 Write 20\n8:0 Total 30\n8:16 Read 1\n8:16 Write 2\nTotal 33\n");
    ContainerMeter meter = new ContainerMeter(files, ID, 7, true);
    assertThat(meter.read()).contains(ALL);

    write(disk, "Total 0\n");
    Files.delete(root.resolve("cgroup/memory/user/docker/" + ID + "/memory.usage_in_bytes"));
    assertThat(meter.read()).as("what is not counted is absent").contains(ALL.toBuilder().clearDiskReadBytes()
        .clearDiskWrittenBytes().clearMemoryBytes().clearMemoryWithCacheBytes().build());

    Files.delete(root.resolve("cgroup/cpuacct/docker/" + ID + "/cpuacct.usage"));
    assertThat(meter.read()).as("after its end").isEmpty();
  }

  @Test
  void thePidOfAnotherNamespaceIsNotTrusted() throws IOException {
    unifiedGroup("docker/" + OTHER, "7\n");
    write("cgroup/docker/" + OTHER + "/cpu.stat", "usage_usec 1\n");
    process(7, "0::/docker/" + OTHER + "\n");
    write("cgroup/libpod-conmon-" + ID + ".scope/cpu.stat", "usage_usec 2\n");
    assertThat(new ContainerMeter(files, ID, 7, true).read()).isEmpty();

    unifiedGroup("docker/" + ID, "0\n");
    ContainerMeter meter = new ContainerMeter(files, ID, 7, true);
    assertThat(meter.read()).as("none of its processes can be seen").contains(WITHOUT_NETWORK);

    unifiedGroup("docker/" + ID, "90\n");
    process(90, "0::/../../docker/" + ID + "\n");
    assertThat(meter.read()).contains(ALL);
    assertThat(new ContainerMeter(files, ID, 90, true).read()).as("from another cgroup namespace").contains(ALL);

    process(90, "0::/\n");
    assertThat(meter.read()).as("the pid is another process's now").contains(WITHOUT_NETWORK);
  }

  @Test
  void aProcessIsCountedByItsGroupOnceItHasJoined() throws IOException {
    unifiedGroup("swarmd/t", "");
    process(7, 1, 7, 1);
    process(7, "");
    ProcessMeters.Meter meter = new ProcessMeters(files).of(Path.of("swarmd/t"), 7, 77, true);
    assertThat(meter.read().orElseThrow().getMemoryBytes()).isEqualTo(2048);
    unifiedGroup("swarmd/t", "7\n");
    assertThat(meter.read()).contains(ALL);
    assertThat(new ProcessMeters(files).of(Path.of("swarmd/t"), 7, 76, true).read()).as("its pid was used again").isEmpty();
  }

  @Test
  @Tag("automation-49")
  void withoutGroupsTheProcessesAreAddedUp() throws IOException {
    process(7, 1, 7, 1);
    process(8, 7, 8, 10); // a child with a session of its own
    process(9, 1, 7, 100); // lost its parent
    process(10, 1, 10, 1000); // unrelated
    ProcessMeters.Meter meter = new ProcessMeters(files).of(Path.of("swarmd/t"), 7, 77, false);
    assertThat(meter.read()).contains(TaskCounters.newBuilder().setCpuNanos(4_440_000_000L).setMemoryBytes(3 * 2048)
        .setMemoryWithCacheBytes(3 * 3072).build());

    Files.delete(root.resolve("proc/9/stat"));
    assertThat(meter.read().orElseThrow().getCpuNanos()).as("it never falls").isEqualTo(4_440_000_000L);
    process(11, 8, 8, 1);
    assertThat(meter.read().orElseThrow().getCpuNanos()).isEqualTo(4_480_000_000L);

    Files.delete(root.resolve("proc/7/stat"));
    assertThat(meter.read()).isEmpty();
    opened.clear();
    assertThat(meter.read()).isEmpty();
    assertThat(opened).isEmpty();
  }

  @Test
  @Tag("automation-46")
  void aRoundOpensSevenFilesForAContainer() throws IOException {
    List<ContainerMeter> meters = new ArrayList<>();
    for (int pid = 1; pid <= 100; pid++) {
      String id = "%064x".formatted(pid);
      unifiedGroup("docker/" + id, "");
      process(pid, "0::/docker/" + id + "\n");
      meters.add(new ContainerMeter(files, id, pid, true));
    }
    meters.forEach(ContainerMeter::read);
    opened.clear();
    assertThat(meters).allSatisfy(meter -> assertThat(meter.read()).contains(ALL));
    assertThat(opened).hasSize(700);
  }

  @Test
  @Tag("automation-46")
  void tasksWithoutGroupsShareOneListOfProcesses() throws IOException {
    ProcessMeters all = new ProcessMeters(files);
    List<ProcessMeters.Meter> meters = new ArrayList<>();
    for (int pid = 2; pid <= 101; pid++) {
      process(pid, 1, pid, 1);
      meters.add(all.of(Path.of("swarmd/t" + pid), pid, 77, false));
    }
    List<Integer> rounds = new ArrayList<>();
    for (int round = 0; round < 4; round++) {
      opened.clear();
      assertThat(meters).allSatisfy(meter -> assertThat(meter.read()).isPresent());
      rounds.add(opened.size());
    }
    assertThat(rounds).as("files opened in each round").containsExactly(400, 300, 300, 200);
  }
}
