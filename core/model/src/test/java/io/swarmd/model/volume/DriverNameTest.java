package io.swarmd.model.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DriverNameTest {

  @ParameterizedTest
  @CsvSource({"folders, folders:latest, true", "folders:latest, folders:latest, true", "team/folders, team/folders, true",
      "folders:1.2, folders, false", "folders, other, false"})
  void latestTagIsOptional(String one, String other, boolean same) {
    assertThat(DriverName.isSame(one, other)).isEqualTo(same);
    assertThat(DriverName.isSame(other, one)).isEqualTo(same);
  }
}
