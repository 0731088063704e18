package io.swarmd.model.volume;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Volume;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShownVolumeTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "~~ | pending creation",
      "message: 'no node has it' | pending creation: no node has it",
      "volume_info { volume_id: 'v' } | created",
      "volume_info { volume_id: 'v' } publish_status { node_id: 'n1' } | in use (1 node)",
      "volume_info { volume_id: 'v' } publish_status { node_id: 'n1' message: 'full\\n' } publish_status { node_id: 'n2' } "
          + "| in use (2 nodes): node N1: full",
      "pending_delete: true volume_info { volume_id: 'v' } | being removed",
      "pending_delete: true message: 'the disk\\nis busy' | being removed: the disk\\nis busy"})
  void stateAndReasonAreOneLine(String volume, String shown) throws Exception {
    assertThat(ShownVolume.of(TextFormat.parse(volume, Volume.class), String::toUpperCase)).hasToString(shown);
  }
}
