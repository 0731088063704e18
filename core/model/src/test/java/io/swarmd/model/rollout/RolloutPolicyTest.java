package io.swarmd.model.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RolloutPolicyTest {

  /** @param labels as {@code canary=1;canary.for=5m} */
  private static ServiceSpec.Builder spec(String labels) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getReplicatedBuilder().setReplicas(10);
    for (String label : labels.split(";", -1)) {
      String[] parts = label.split("=", 2);
      spec.getAnnotationsBuilder().putLabels("swarmd." + parts[0], parts[1]);
    }
    return spec;
  }

  private static RolloutPolicy policy(String labels) {
    assertThat(RolloutPolicy.validate(spec(labels).build())).isEmpty();
    return RolloutPolicy.of(spec(labels).build()).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"1,10,1", "3,2,2", "10%,10,1", "11%,10,2", "1%,3,1", "' 50 % ',7,4", "100%,7,7", "10%,0,0"})
  void countsCanaries(String share, long slots, int canaries) {
    assertThat(policy("canary=" + share).canaries().orElseThrow().of(slots)).isEqualTo(canaries);
  }

  @Test
  void readsTimesAndDefaults() {
    assertThat(policy("canary=1").promoteAfter()).isEmpty();
    assertThat(policy("canary=1").pausesOnFailure()).isFalse();
    assertThat(policy("canary=1;canary.on-failure=Pause").pausesOnFailure()).isTrue();
    assertThat(policy("canary=1;canary.for=1h30m").promoteAfter()).contains(Duration.ofMinutes(90));
    assertThat(policy("update=blue-green").keepOld()).isEqualTo(Duration.ofMinutes(10));
    assertThat(policy("update=blue-green;keep-old=0").keepOld()).isZero();
  }

  @Test
  void readsCountersWithConditions() {
    ErrorCounters errors =
        policy("canary=1;canary.errors=9090/metrics http_total{code=~\"5..\", path!=/up} http_total").errors().orElseThrow();

    assertThat(errors.port() + errors.path()).isEqualTo("9090/metrics");
    assertThat(errors.bad().matches("http_total", Map.of("code", "503", "path", "/"))).isTrue();
    assertThat(errors.bad().matches("http_total", Map.of("code", "503", "path", "/up"))).isFalse();
    assertThat(errors.bad().matches("http_total", Map.of("code", "200"))).isFalse();
    assertThat(errors.all().matches("http_total", Map.of("code", "200"))).isTrue();
    assertThat(errors.all().matches("other_total", Map.of())).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      canary=0                                   | swarmd.canary: '0' must be a task count
      canary=101%                                | swarmd.canary: '101%' must be a task count
      canary=99999999999                         | swarmd.canary: '99999999999' must be a task count
      canary=1;canary.for=soon                   | swarmd.canary.for: 'soon' is not a duration
      canary=1;canary.on-failure=continue        | swarmd.canary.on-failure: 'continue' is neither rollback nor pause
      canary=1;canary.errors=80/m bad            | swarmd.canary.errors: '80/m bad' is not PORT/PATH BAD ALL
      canary=1;canary.errors=70000/m a b         | swarmd.canary.errors: '70000/m a b' is not
      canary=1;canary.errors=80/m a{c=~"("} b    | swarmd.canary.errors:
      canary=1;canary.time=5m                    | swarmd.canary.time: there is no such label
      canary.for=5m                              | swarmd.canary.for: it needs the label swarmd.canary
      canary=1;keep-old=5m                       | swarmd.keep-old: it needs the label swarmd.update=blue-green
      promote=yes                                | swarmd.promote: 'yes' is neither true nor false
      update=green                               | swarmd.update: 'green' is not blue-green
      update=blue-green;canary=1                 | swarmd.canary: a service has either canaries or
      canary=1;schedule=@daily                   | swarmd.canary: jobs and scheduled services have no rolling updates
      """)
  void rejectsLabelsWithReason(String labels, String reason) {
    assertThat(RolloutPolicy.validate(spec(labels).build()).orElseThrow()).startsWith("label " + reason);
  }

  @Test
  void rejectsServicesThatCannotHaveASecondSet() {
    ServiceSpec.Builder global = spec("update=blue-green");
    global.getGlobalBuilder();
    ServiceSpec.Builder job = spec("update=blue-green");
    job.getReplicatedJobBuilder();
    ServiceSpec.Builder onHost = spec("update=blue-green");
    onHost.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishMode(PortConfig.PublishMode.HOST);

    assertThat(RolloutPolicy.validate(global.build()).orElseThrow()).contains("a global service");
    assertThat(RolloutPolicy.validate(job.build()).orElseThrow()).contains("jobs");
    assertThat(RolloutPolicy.validate(onHost.build()).orElseThrow()).contains("port 80 in host mode");
  }
}
