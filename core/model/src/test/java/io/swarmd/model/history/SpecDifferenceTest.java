package io.swarmd.model.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.BoolValue;
import io.swarmd.api.Mount;
import io.swarmd.api.PortConfig;
import io.swarmd.api.SecretReference;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SpecDifferenceTest {

  private final ServiceSpec.Builder before = ServiceSpec.newBuilder();
  private final ServiceSpec.Builder after = ServiceSpec.newBuilder();

  @Test
  void equalSpecsDoNotDiffer() {
    after.getTaskBuilder().getContainerBuilder().setImage("web:1").addEnv("A=1");

    assertThat(SpecDifference.between(after.build(), after.build(), id -> id)).isEmpty();
  }

  @Test
  void fieldsAreNamedAfterDockerFlags() {
    after.getAnnotationsBuilder().putLabels("tier", "front");
    after.getTaskBuilder().getContainerBuilder().setImage("web:2").addEnv("VERSION=2").addEnv("URL=http://a/?b=c")
        .addArgs("sleep").addArgs("10").setDir("/srv").setInit(BoolValue.of(true))
        .setStopGracePeriod(WireTime.span(Duration.ofSeconds(90)))
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data").setTarget("/data").setReadonly(true))
        .addSecrets(SecretReference.newBuilder().setSecretId("x1").setSecretName("password"));
    after.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(500_000_000).setMemoryBytes(64 << 20);
    after.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==worker").addConstraints("node.labels.a==b");
    after.getTaskBuilder().addNetworksBuilder().setTarget("n1").addAliases("www");
    after.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080));
    after.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST).setParallelism(2);

    assertThat(lines(id -> id + "-name")).containsExactly(
        "args: sleep 10", "constraint: node.role==worker, node.labels.a==b", "env URL: http://a/?b=c", "env VERSION: 2",
        "image: web:2", "init: true", "label tier: front", "limit cpu: 0.5", "limit memory: 64 MiB",
        "mount /data: readonly true, source data, target /data, type volume", "network n1-name: aliases www, target n1",
        "port 80/tcp: published port 8080, target port 80", "secret password: secret id x1, secret name password",
        "stop grace period: 1m30s", "update order: start-first", "update parallelism: 2", "workdir: /srv");
  }

  /** The web UI shows summaries, and never environments and commands. */
  @Test
  void summariesOmitSensitiveValues() {
    before.getTaskBuilder().getContainerBuilder().setImage("web:1").addEnv("PASSWORD=abc").addEnv("OLD=1").addCommand("one");
    after.getTaskBuilder().getContainerBuilder().setImage("web:2").addEnv("PASSWORD=def").addCommand("two");

    assertThat(SpecDifference.between(before.build(), after.build(), id -> id)).extracting(SpecDifference::summary)
        .containsExactly("command", "no env OLD", "env PASSWORD", "image web:2");
  }

  @Test
  void aPortThatIsPublishedTwiceIsOneField() {
    after.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(81))
        .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(82));

    assertThat(lines(id -> id))
        .containsExactly("port 80/tcp: published port 81, target port 80, published port 82, target port 80");
  }

  private List<String> lines(UnaryOperator<String> names) {
    return SpecDifference.between(before.build(), after.build(), names).stream()
        .map(one -> one.field() + ": " + one.after()).toList();
  }
}
