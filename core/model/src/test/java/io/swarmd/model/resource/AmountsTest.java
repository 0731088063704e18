package io.swarmd.model.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AmountsTest {

  @ParameterizedTest
  @CsvSource({"0,0 B", "1,1 B", "1023,1023 B", "1024,1 KiB", "1536,1.5 KiB", "67108864,64 MiB", "966367641600,900 GiB",
      "-2097152,-2 MiB", "9223372036854775807,7.9 EiB", "-9223372036854775808,-8 EiB"})
  void bytesComeInTheLargestUnit(long bytes, String text) {
    assertThat(Amounts.bytes(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"1048575,1023.9 KiB", "17179869183,15.9 GiB", "25000000000,23.2 GiB"})
  void bytesAreRoundedDown(long bytes, String text) {
    assertThat(Amounts.bytes(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"0,0", "500000000,0.5", "20000000000,20", "1,0.000000001", "-1500000000,-1.5"})
  void cpusComeWithoutZerosBehind(long nanoCpus, String text) {
    assertThat(Amounts.cpus(nanoCpus)).isEqualTo(text);
  }
}
