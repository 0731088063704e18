package io.swarmd.model.label;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.label.Label.Target;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelWarningsTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      SERVICE | swarmd.host_ip | 127.0.0.1 | " is unknown and has no effect: did you mean swarmd.host-ip?"
      SERVICE | swarmd.schedul | @daily | " is unknown and has no effect: did you mean swarmd.schedule?"
      SERVICE | swarmd.shedule | @daily | " is unknown and has no effect: did you mean swarmd.schedule?"
      SERVICE | swarmd.schedule.timezone | UTC | " is unknown and has no effect: did you mean swarmd.schedule.zone?"
      CONTAINER | swarmd.schedule | x | " has no effect on a container: set it on the service (deploy.labels in a Compose file)"
      SERVICE | swarmd.stiky | true | " is unknown and has no effect: did you mean swarmd.sticky?"
      SERVICE | swarmd.Sticky | true | " is unknown and has no effect: did you mean swarmd.sticky?"
      SERVICE | swarm.sticky | true | " is unknown and has no effect: did you mean swarmd.sticky?"
      SERVICE | Swarmd_sticky | true | " is unknown and has no effect: did you mean swarmd.sticky?"
      SERVICE | swarmd.relai | true | " is unknown and has no effect: did you mean swarmd.relay, on a node?"
      SERVICE | swarmd.owner | me | " is unknown and has no effect"
      SERVICE | swarmd. | me | " is unknown and has no effect"
      SERVICE | swarmd.relay | true | " has no effect on a service: set it on a node"
      CONTAINER | swarmd.sticky | true | " has no effect on a container: set it on the service (deploy.labels in a Compose file)"
      NODE | swarmd.disk.full | no | " has no effect on a node: only swarmd sets it"
      CONFIG | swarmd.registry | ghcr.io | " has no effect on a config: set it on a secret"
      SERVICE | swarmd.rebalance | yes | ": 'yes' counts as false: write true or false"
      VOLUME | swarmd.home | no | ": 'no' counts as true: write true or false"
      NODE | swarmd.relay | "" | ": '' counts as false: write true or false"
      """)
  void aLabelWithoutEffectGetsAWarning(Target target, String name, String value, String warning) {
    assertThat(LabelWarnings.of(target, Map.of(name, value))).containsExactly("label " + name + warning);
  }

  @ParameterizedTest
  @CsvSource({"SERVICE, swarmd.rebalance, TRUE", "SERVICE, swarmd.rebalance, false", "SERVICE, swarmd.gpus, 2",
      "SERVICE, swarmd.privileged, ''", "SERVICE, swarm.cronjob.enable, true", "NODE, swarmd.relay, true",
      "SECRET, swarmd.registry, ghcr.io", "NETWORK, team, blue"})
  void otherLabelsGetNone(Target target, String name, String value) {
    assertThat(LabelWarnings.of(target, Map.of(name, value))).isEmpty();
  }

  @Test
  void containersAndMountsOfAServiceAreCheckedButNotRejected() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().putLabels("swarmd.stiky", "true").putLabels("swarmd.rebalance", "yes");
    spec.getTaskBuilder().getContainerBuilder().putLabels("swarmd.shm-size", "lots")
        .addMountsBuilder().getVolumeOptionsBuilder().putLabels("swarmd.sticky", "move");

    assertThat(LabelWarnings.of(spec.build())).hasSize(4).last().asString().contains("no effect on a volume");
    assertThat(KnownLabels.validate(spec.build())).isEmpty();
  }

  @Test
  void warningsStayFewShortAndPrintable() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    IntStream.range(0, 100).forEach(i -> spec.getAnnotationsBuilder().putLabels("swarmd.\n" + i + "x".repeat(10_000), ""));

    assertThat(LabelWarnings.of(spec.build())).hasSize(20).allMatch(text -> text.length() < 200 && !text.contains("\n"));
  }
}
