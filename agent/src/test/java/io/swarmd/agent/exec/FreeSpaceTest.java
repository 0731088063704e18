package io.swarmd.agent.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.DiskLabels;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {

  private final FreeSpace space = new FreeSpace();

  private Map<String, String> labels(long mib) {
    return space.addTo(NodeDescription.getDefaultInstance(), mib << 20, "/data").getEngine().getLabelsMap();
  }

  @Test
  void reportsFullDiskWithPath() {
    assertThat(labels(3)).containsOnly(Map.entry(DiskLabels.FREE, "0"), Map.entry(DiskLabels.FULL, "no space left at /data"));
    assertThat(labels(700)).containsOnly(Map.entry(DiskLabels.FREE, "500 MiB"));
  }

  @Test
  void reportsNearlyFullDiskInStepsWithHysteresis() {
    assertThat(IntStream.of(84, 85, 89, 83, 82, 84, 91, 100, 93, 92, 10).mapToObj(used -> space
        .addUse(NodeDescription.getDefaultInstance(), used, 100 - used).getEngine().getLabelsOrDefault(DiskLabels.USED, "")))
        .containsExactly("", "85%", "85%", "85%", "", "", "90%", "95%", "95%", "90%", "");
  }

  @Test
  void ignoresSmallChanges() {
    assertThat(labels(20_500)).containsEntry(DiskLabels.FREE, "20 GiB");
    assertThat(labels(20_400)).containsEntry(DiskLabels.FREE, "20 GiB");
    assertThat(labels(18_000)).containsEntry(DiskLabels.FREE, "10 GiB");
    assertThat(labels(20_600)).containsEntry(DiskLabels.FREE, "10 GiB");
  }
}
