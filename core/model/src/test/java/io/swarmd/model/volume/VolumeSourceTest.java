package io.swarmd.model.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.VolumeSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeSourceTest {

  @ParameterizedTest
  @CsvSource({"data, true", "Data, false", "dat, false", "fast, false", "group:fast, true", "group:data, false", "group:, false"})
  void nameOrGroupIsExact(String source, boolean includes) {
    VolumeSpec.Builder volume = VolumeSpec.newBuilder().setGroup("fast");
    volume.getAnnotationsBuilder().setName("data");

    assertThat(VolumeSource.of(source).includes(volume.build())).isEqualTo(includes);
  }
}
