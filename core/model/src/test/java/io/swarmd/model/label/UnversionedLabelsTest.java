package io.swarmd.model.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Version;
import io.swarmd.model.update.SpecChange;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnversionedLabelsTest {

  private static final Service UPDATED =
      Service.newBuilder().setSpec(spec("web:2", Map.of())).setPreviousSpec(spec("web:1", Map.of())).build();

  private static ServiceSpec spec(String image, Map<String, String> labels) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web").putAllLabels(labels);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private static ServiceSpec rollbackAfter(String label) {
    return SpecChange.rollbackSpec(SpecChange.requested(UPDATED, spec("web:2", Map.of(label, "1")), Version.getDefaultInstance())
        .build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"swarmd.stopped", "swarmd.scale.max", "swarmd.canary", "swarmd.canary.for", "swarmd.sticky"})
  void rollbackSkipsAndKeepsUnversionedLabels(String label) {
    assertThat(rollbackAfter(label)).isEqualTo(spec("web:1", Map.of(label, "1")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"team", "swarmd.rebalance", "swarmd.scaled", "swarmd.updates"})
  void rollbackRevertsOtherLabelsLikeDocker(String label) {
    assertThat(rollbackAfter(label)).isEqualTo(UPDATED.getSpec());
  }
}
