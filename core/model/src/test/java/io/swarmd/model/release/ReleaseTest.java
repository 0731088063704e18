package io.swarmd.model.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseTest {

  @ParameterizedTest
  @CsvSource({"7, 8", "8, 8", "8, 9", "1, 7"})
  void aRollingUpgradeGoesOneStepOrToTheBridge(int from, int to) {
    assertThat(new Release(from).largerStepAdvice(new Release(to))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"5, 8, 0.7", "6, 8, 0.7", "7, 9, 0.8", "8, 12, 0.9"})
  void aLargerStepNamesTheReleaseToInstallFirst(int from, int to, String first) {
    assertThat(new Release(from).largerStepAdvice(new Release(to)).orElseThrow()).contains("upgrade to " + first + " first");
  }

  @ParameterizedTest
  @CsvSource({"7, 0.7.20270108.124132, 0.7.20270108.124132", "4, 0.1.20261229.021439, 0.4", "0, '', before 0.4"})
  void aVersionNeverMisnamesItsRelease(int release, String reported, String shown) {
    NodeDescription node = NodeDescription.newBuilder().setCanManage(true).setRelease(release).setVersion(reported).build();

    assertThat(Release.versionOf(node)).isEqualTo(shown);
  }
}
