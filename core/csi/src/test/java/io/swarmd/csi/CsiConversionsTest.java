package io.swarmd.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.csi.VolumeCapability;
import io.swarmd.api.csi.VolumeCapability.AccessMode.Mode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CsiConversionsTest {

  @ParameterizedTest
  @CsvSource({
      "SINGLE_NODE, NONE, SINGLE_NODE_WRITER", "SINGLE_NODE, READ_ONLY, SINGLE_NODE_READER_ONLY",
      "SINGLE_NODE, ONE_WRITER, SINGLE_NODE_WRITER", "SINGLE_NODE, ALL, SINGLE_NODE_WRITER",
      "MULTI_NODE, NONE, UNKNOWN", "MULTI_NODE, READ_ONLY, MULTI_NODE_READER_ONLY",
      "MULTI_NODE, ONE_WRITER, MULTI_NODE_SINGLE_WRITER", "MULTI_NODE, ALL, MULTI_NODE_MULTI_WRITER"})
  void scopeAndSharingAreOneModeForDrivers(Scope scope, Sharing sharing, Mode mode) {
    VolumeAccessMode wanted = VolumeAccessMode.newBuilder().setScope(scope).setSharing(sharing).build();

    assertThat(CsiConversions.capability(wanted).getAccessMode().getMode()).isEqualTo(mode);
  }

  @Test
  void distinguishesDirectoriesFromDevices() {
    VolumeAccessMode device =
        VolumeAccessMode.newBuilder().setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance()).build();
    VolumeAccessMode directory = VolumeAccessMode.newBuilder().setMount(
        VolumeAccessMode.MountVolume.newBuilder().setFsType("xfs").addMountFlags("noatime")).build();

    assertThat(CsiConversions.capability(device).hasBlock()).isTrue();
    assertThat(CsiConversions.capability(directory).getMount()).isEqualTo(
        VolumeCapability.MountVolume.newBuilder().setFsType("xfs").addMountFlags("noatime").build());
  }
}
