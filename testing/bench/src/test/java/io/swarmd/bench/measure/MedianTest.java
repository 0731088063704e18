package io.swarmd.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MedianTest {

  @Test
  void returnsMiddleValueInAnyOrder() {
    assertThat(Median.of(9, 1, 500)).isEqualTo(9);
    assertThat(Median.of(7)).isEqualTo(7);
  }

  @Test
  void returnsUpperMedianForEvenCount() {
    assertThat(Median.of(4, 1, 3, 2)).isEqualTo(3);
  }
}
