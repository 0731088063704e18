package io.swarmd.agent.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.HostUsage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostMeterTest {

  private final Map<String, String> files = new HashMap<>();
  private final KernelFiles kernel =
      new KernelFiles(Path.of("/proc"), Path.of("/sys"), file -> files.getOrDefault(file.toString(), ""));

  @Test
  void countsNeitherWaitingNorReclaimableMemory(@TempDir Path state) {
    files.put("/proc/stat", "cpu  100 0 100 100 100 0 0 0 0 0\ncpu0 1\ncpu1 1\nintr 5\n");
    HostMeter meter = new HostMeter(kernel, () -> List.of(state.resolve("missing"), state));
    files.put("/proc/stat", "cpu  200 0 150 125 125 0 0 0 70 0\ncpu0 1\ncpu1 1\nintr 5\n");
    files.put("/proc/meminfo", "MemTotal:  4096 kB\nMemFree:  8 kB\nMemAvailable:  1024 kB\n");

    HostUsage host = meter.get();

    assertThat(host.getCpus()).isEqualTo(1.5);
    assertThat(host.getMemoryBytes()).isEqualTo(3 << 20);
    assertThat(host.getDiskTotalBytes()).isGreaterThan(host.getDiskUsedBytes());
  }

  @Test
  void leavesOutWhatItCannotRead() {
    assertThat(new HostMeter(kernel, List::of).get()).isEqualTo(HostUsage.getDefaultInstance());
  }
}
