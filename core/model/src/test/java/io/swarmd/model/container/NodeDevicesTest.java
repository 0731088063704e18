package io.swarmd.model.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.container.NodeDevices.Gpu;
import io.swarmd.model.resource.GenericResourceText;
import io.swarmd.model.resource.GenericResources;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeDevicesTest {

  private static NodeDescription described(List<String> files) {
    NodeDescription.Builder node = NodeDescription.newBuilder();
    new NodeDevices(Optional.of(files), Optional.of(List.of("a.com/toy=one")), false, NodeDevices.gpusOfDrivers(files))
        .addTo(node);
    return node.build();
  }

  @ParameterizedTest
  @CsvSource({"/dev/dri,true", "/dev/dri/,true", "/dev/dri/card0,true", "/dev/dri/card1,false", "/dev/dr,false",
      "/dev/ttyUSB0,false", "/dev/a b,true", "/dev/null,true", "/dev/loop7,true", "/dev/disk/by-uuid/1,true",
      "/dev/disk/by-id/x,false", "/dev/disk,true", "/dev,true", "/srv/node,true", "a.com/toy=one,true", "a.com/toy=two,false"})
  void aDeviceIsMissingOnlyIfTheNodeWouldListIt(String asked, boolean isThere) {
    NodeDevices node = NodeDevices.of(described(List.of("/dev/dri/card0", "/dev/a b", "/dev/c,d")));
    assertThat(node.missing(HostDevice.parse(asked))).isEqualTo(Optional.of("no device " + asked).filter(_ -> !isThere));
    assertThat(NodeDevices.UNKNOWN.missing(HostDevice.parse(asked))).isEmpty();
  }

  @Test
  void aLongListLosesItsLargestFamilyAndNoDevice() {
    List<String> files = Stream.concat(IntStream.range(0, 2000).mapToObj(i -> "/dev/vfio/" + i), Stream.of("/dev/kvm")).toList();
    NodeDevices node = NodeDevices.of(described(files));
    assertThat(node.files()).hasValue(List.of("/dev/kvm", "/dev/vfio/*"));
    assertThat(Stream.of("/dev/vfio", "/dev/vfio/7", "/dev/dri").flatMap(name -> node.missing(HostDevice.parse(name)).stream()))
        .containsExactly("no device /dev/dri");
    assertThat(described(files.reversed())).isEqualTo(described(files));
    assertThat(NodeDevices.of(described(IntStream.range(0, 2000).mapToObj(i -> "/dev/" + i + "/a").toList())).files())
        .hasValue(List.of("*"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "nvidia.com/gpu=0 nvidia.com/gpu=GPU-a nvidia.com/gpu=1 nvidia.com/gpu=GPU-b nvidia.com/gpu=all | 0 1",
      "nvidia.com/gpu=0 nvidia.com/gpu=0:0 nvidia.com/gpu=0:1 nvidia.com/gpu=1                        | 1 0:0 0:1",
      "amd.com/gpu=0 nvidia.com/gpu=0 intel.com/gpu=card0                                 | 0 amd.com/gpu=0 card0",
      "management.nvidia.com/gpu=0 a.com/toy=one                                          | ''"})
  void eachGpuCountsOnce(String names, String ids) {
    assertThat(String.join(" ", NodeDevices.gpusAmong(List.of(names.split(" "))).stream().map(Gpu::id).toList())).isEqualTo(ids);
  }

  @Test
  void withoutCdiTheFilesOfDriversCount() {
    assertThat(NodeDevices.gpusOfDrivers(List.of("/dev/dri/card0", "/dev/dri/renderD128"))).as("a screen").isEmpty();
    assertThat(NodeDevices.gpusOfDrivers(List.of("/dev/dri/renderD129", "/dev/dri/renderD128", "/dev/kfd")))
        .containsExactly(new Gpu("0", "/dev/dri/renderD128"), new Gpu("1", "/dev/dri/renderD129"));
    NodeDescription node = described(List.of("/dev/nvidia3", "/dev/nvidiactl", "/dev/nvidia-uvm"));
    assertThat(NodeDevices.of(node).gpus()).containsExactly(new Gpu("0", "/dev/nvidia3"));
    assertThat(TaskGpus.ids(node.getResources().getGenericList())).containsExactly("0");
  }

  @ParameterizedTest
  @CsvSource({"fpga=2,0", "gpu=GPU-a,GPU-a", "GPU=GPU-a,''"})
  void configuredGpusTakePrecedence(String said, String ids) {
    assertThat(String.join(" ", TaskGpus.ids(GenericResources.overridden(
        described(List.of("/dev/nvidia0")).getResources().getGenericList(), GenericResourceText.parse(said))))).isEqualTo(ids);
  }
}
