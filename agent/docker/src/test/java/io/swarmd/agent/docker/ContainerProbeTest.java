package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Duration;
import io.swarmd.agent.health.HealthCheck;
import io.swarmd.api.HealthConfig;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ContainerProbeTest {

  private static final String IMAGE = "{\"Test\": [\"CMD\", \"check\", \"a b\"], \"Interval\": 7000000000, \"Retries\": 5}";

  private static Optional<HealthCheck> check(HealthConfig.Builder spec, String image) throws IOException {
    return HealthCheck.of(ContainerProbe.merged(spec.build(), new ObjectMapper().readTree(image)));
  }

  @Test
  @Tag("podman-4")
  void unsetFieldsComeFromImage() throws IOException {
    HealthCheck ofImage = check(HealthConfig.newBuilder(), IMAGE).orElseThrow();
    assertThat(ofImage.command()).containsExactly("check", "a b");
    assertThat(ofImage.interval()).hasSeconds(7);
    assertThat(ofImage.retries()).isEqualTo(5);
    HealthCheck changed = check(HealthConfig.newBuilder().addTest("CMD").addTest("other")
        .setInterval(Duration.newBuilder().setSeconds(2)), IMAGE).orElseThrow();
    assertThat(changed.command()).containsExactly("other");
    assertThat(changed.interval()).hasSeconds(2);
    assertThat(changed.retries()).isEqualTo(5);
    assertThat(changed.timeout()).as("Docker's default").hasSeconds(30);
  }

  @Test
  void healthCheckIsOptional() throws IOException {
    assertThat(check(HealthConfig.newBuilder(), "{}")).isEmpty();
    assertThat(check(HealthConfig.newBuilder().addTest("NONE"), IMAGE)).isEmpty();
  }
}
