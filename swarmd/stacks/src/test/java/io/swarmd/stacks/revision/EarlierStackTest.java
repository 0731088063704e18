package io.swarmd.stacks.revision;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlierStackTest {

  private static Map<String, ServiceSpec> stack(String name, String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name));
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage(image).addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data")
        .setTarget("/data");
    return Map.of(name, spec.build());
  }

  @ParameterizedTest
  @CsvSource({"mysql:8, store, mysql:9, false", "mysql:8, renamed, mysql:9, false", "mysql:8, renamed, mysql:8, true",
      "influxdb:1, store, influxdb:2, false", "app:1, store, app:2, true", "postgres:15, store, custom-build:16, false",
      "custom-build:15, store, postgres:16, false"})
  void onlyADatabaseWithAnotherImageStays(String oldImage, String name, String image, boolean returns) {
    EarlierStack earlier = EarlierStack.of(stack("store", oldImage), stack(name, image), _ -> false);

    assertThat(earlier.specs().containsKey("store")).isEqualTo(returns);
    assertThat(earlier.untouched()).isEqualTo(returns ? Set.of() : Set.of(name));
  }

  @ParameterizedTest
  @CsvSource({"postgres:17, postgres:18, false, true", "postgres:17, postgres:18, true, false",
      "postgres:17.1, postgres:17.2-alpine, true, true", "postgres:17, postgres:latest, true, true",
      "timescale/timescaledb:2.17.2-pg17, timescale/timescaledb:2.17.2-pg18, true, false",
      "pgvector/pgvector:0.7.0-pg17, pgvector/pgvector:1.0.0-pg17, true, true",
      "postgres:17, pgautoupgrade/pgautoupgrade:18, false, false"})
  void postgresReturnsUnlessAnotherMajorVersionRunsOnItsFiles(String oldImage, String image, boolean works, boolean returns) {
    assertThat(EarlierStack.of(stack("store", oldImage), stack("store", image), _ -> works).specs().containsKey("store"))
        .isEqualTo(returns);
  }
}
