package io.swarmd.model.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CountSource;
import io.swarmd.api.v1.ScalingStatus.Reason;
import io.swarmd.model.scaling.ScalingRule.Decision;
import io.swarmd.model.scaling.ScalingRule.Memory;
import io.swarmd.model.update.SpecChange;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalingTest {

  private static final String DEFAULT_LABELS = ".cpu=70 .min=2 .max=20";
  private static final ScalingTarget CPU = new ScalingTarget(ScalingTarget.Kind.CPU, 70);
  private static final ScalingTarget MEMORY = new ScalingTarget(ScalingTarget.Kind.MEMORY, 50);
  private static final Scaling SCALING = new Scaling(List.of(CPU), 1, 100, false);
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  /** A label that begins with a dot is one of ours. */
  private static ServiceSpec.Builder spec(String labels, long count) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(count);
    for (String label : labels.split(" ")) {
      String[] pair = label.split("=", 2);
      spec.getAnnotationsBuilder().putLabels(pair[0].startsWith(".") ? "swarmd.scale" + pair[0] : pair[0], pair[1]);
    }
    return spec;
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      .cpu=70                  | swarmd.scale.cpu: there is no label swarmd.scale.max
      .max=5                   | swarmd.scale.max: there is no label swarmd.scale.cpu or swarmd.scale.memory
      .cpu=0.7 .max=5          | swarmd.scale.cpu: '0.7' is not a whole number from 1 to 10000
      .cpu= .max=5             | swarmd.scale.cpu: '' is not a whole number
      .cpu=70 .max=5%          | swarmd.scale.max: '5%' is not a whole number from 1 to 1000000
      .cpu=70 .max=99999999999 | swarmd.scale.max: '99999999999' is not a whole number
      .cpu=70 .min=0 .max=5    | swarmd.scale.min: '0' is not a whole number from 1
      .cpu=70 .min=6 .max=5    | swarmd.scale.min: 6 is more than swarmd.scale.max, which is 5
      .memory=70 .max=5        | swarmd.scale.memory: the service needs a memory reservation or limit
      .cpus=70 .max=5          | swarmd.scale.cpus: there is no such label, only swarmd.scale.cpu,
      swarmd.scale=true        | swarmd.scale: there is no such label
      .cpu=70 .max=5 swarmd.schedule=@daily | swarmd.scale.cpu: a scheduled service cannot be autoscaled
      """)
  void rejectsInvalidLabelsWithReason(String labels, String fault) {
    assertThat(Scaling.validate(spec(labels, 1).build()).orElseThrow()).startsWith("label " + fault);
    assertThat(Scaling.of(spec(labels, 1).build())).isEmpty();
  }

  @Test
  void scalesOnlyReplicatedServicesWithTargetBelowLimit() {
    ServiceSpec.Builder global = spec(DEFAULT_LABELS, 1);
    global.getGlobalBuilder();
    assertThat(Scaling.validate(global.build()).orElseThrow()).contains("only replicated services");

    ServiceSpec.Builder limited = spec(".cpu=91% .max=5", 1);
    limited.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(500_000_000);
    assertThat(Scaling.validate(limited.build()).orElseThrow()).contains("would never scale up", "set 90 at most");
    limited.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(250_000_000);
    assertThat(Scaling.of(limited.build()))
        .contains(new Scaling(List.of(new ScalingTarget(ScalingTarget.Kind.CPU, 91)), 1, 5, false));
  }

  @Test
  void helperLabelsApplyAndAreNeverRejected() {
    String helper = "swarm.autoscaler=true swarm.autoscaler.minimum=3";
    assertThat(Scaling.of(spec(helper + " swarm.autoscaler.maximum=8", 1).build()))
        .contains(new Scaling(List.of(CPU), 3, 8, true));
    assertThat(Scaling.of(spec(helper + " " + DEFAULT_LABELS, 1).build())).contains(new Scaling(List.of(CPU), 2, 20, false));
    assertThat(Scaling.validate(spec(helper, 1).build())).isEmpty();
    assertThat(Scaling.parseError(spec(helper, 1).build()).orElseThrow()).contains("no label swarm.autoscaler.maximum");
    assertThat(Scaling.isSet(spec("swarm.autoscaler=false", 1).getAnnotations())).isFalse();
  }

  @ParameterizedTest(name = "{6}")
  @CsvSource(delimiter = '|', textBlock = """
      10 | 10 | 0 |  76 | 10 | FITS       | within a tenth above
      10 | 10 | 0 |  64 | 10 | FITS       | within a tenth below
      10 | 10 | 0 |  78 | 12 | GROWS      | rounded up
      10 |  5 | 0 | 100 | 10 | GROWS      | young tasks count as idle
      10 |  5 | 5 | 100 | 15 | GROWS      | silent tasks count as the others
      10 | 10 | 0 | 700 | 20 | GROWS      | at most double
       1 |  1 | 0 | 700 |  5 | GROWS      | or four more
      90 | 90 | 0 | 100 |100 | AT_MAX     | never past the most
      10 | 10 | 0 |  21 |  3 | FITS       | the sum by the aim
      10 |  5 | 2 |  14 |  6 | FITS       | young and silent tasks stay
      10 | 10 | 0 |   0 |  1 | AT_MIN     | never below the least
      10 |  0 |10 |   0 | 10 | NO_FIGURES | without figures it stays
      """)
  void theCountFollowsTheLoad(long present, long measured, long silent, double percent, long count, Reason reason, String rule) {
    Decision decision = ScalingRule.decide(SCALING, present, List.of(new Load(CPU, percent * measured, measured, silent)), false,
        new Memory(present, List.of(), List.of()), NOON);
    assertThat(decision.count()).as(rule).isEqualTo(count);
    assertThat(decision.reason()).isEqualTo(reason);
  }

  @Test
  void growthIsLimitedWithinAMinute() {
    Decision last = ScalingRule.decide(SCALING, 5, List.of(new Load(CPU, 5_000, 5, 0)), false, Memory.NONE, NOON);
    for (int seconds = 15; seconds <= 60; seconds += 15) {
      assertThat(last.count()).isEqualTo(10);
      last = ScalingRule.decide(SCALING, 10, List.of(new Load(CPU, 5_000, 10, 0)), false, last.memory(),
          NOON.plusSeconds(seconds));
    }
    assertThat(last.count()).isEqualTo(20);
  }

  @Test
  void largerRecommendationOfTwoTargetsWins() {
    Decision decision = ScalingRule.decide(SCALING, 4, List.of(new Load(CPU, 40, 4, 0), new Load(MEMORY, 300, 4, 0)), false,
        Memory.NONE, NOON);
    assertThat(decision.count()).isEqualTo(6);
    assertThat(decision.cause()).isEqualTo(MEMORY.kind().cause());
    assertThat(decision.percent()).isEqualTo(75);
  }

  private static Service deployedWith3(long present) {
    ServiceSpec file = spec(DEFAULT_LABELS, 3).build();
    return RequestedReplicas.first(file, CountSource.COUNT_OF_FILE).applyTo(Service.newBuilder().setSpec(file))
        .setSpec(RequestedReplicas.withCount(file, present)).build();
  }

  @ParameterizedTest
  @Tag("automation-19")
  @Tag("automation-20")
  @Tag("automation-21")
  @Tag("automation-22")
  @Tag("automation-24")
  @CsvSource(delimiter = '|', textBlock = """
      8 | COUNT_NOT_GIVEN |  1 |  8 |
      8 | COUNT_OF_FILE   |  3 |  8 | keeps its 8 tasks: it is autoscaled, and the file has replicas: 3 as before
      3 | COUNT_OF_FILE   |  3 |  3 |
      8 | COUNT_OF_FILE   |  4 |  4 |
      8 | COUNT_BY_HAND   |  3 |  3 |
      8 | COUNT_BY_HAND   | 50 | 20 | gets 20 tasks, not 50: it is autoscaled from 2 to 20
      8 | COUNT_OF_FILE   |  1 |  2 | gets 2 tasks, not 1: it is autoscaled from 2 to 20
      8 | COUNT_OF_FILE   |  0 |  0 | has 0 tasks: it is not autoscaled until you set more
      0 | COUNT_NOT_GIVEN |  1 |  0 | has 0 tasks: it is not autoscaled until you set more
      0 | COUNT_OF_FILE   |  3 |  3 |
      """)
  void deploysDoNotFightWithScaling(long present, CountSource source, long sent, long count, String warning) {
    RequestedReplicas asked = RequestedReplicas.of(deployedWith3(present), spec(DEFAULT_LABELS, sent).build(), source, NOON);
    assertThat(asked.count()).isEqualTo(count);
    assertThat(asked.warning()).isEqualTo(warning == null ? "" : "service web " + warning);
  }

  @Test
  void otherBoundsApplyAtOnceAndWithoutLabelsTheCountIsAsSent() {
    RequestedReplicas lower =
        RequestedReplicas.of(deployedWith3(8), spec(".cpu=70 .max=5", 3).build(), CountSource.COUNT_OF_FILE, NOON);
    assertThat(ScalingText.change(lower.status().orElseThrow().getLastChange()))
        .isEqualTo("8 to 5 tasks, to be within its bounds");

    RequestedReplicas plain = RequestedReplicas.of(deployedWith3(8), spec("a=b", 3).build(), CountSource.COUNT_OF_FILE, NOON);
    assertThat(plain.applyTo(deployedWith3(8).toBuilder().setSpec(plain.spec())).build())
        .isEqualTo(Service.newBuilder().setSpec(spec("a=b", 3)).build());
  }

  @Test
  void rollbackKeepsCurrentCount() {
    Service service = deployedWith3(8).toBuilder().setPreviousSpec(spec("old=true", 3)).build();
    assertThat(SpecChange.rollbackSpec(service)).isEqualTo(spec(DEFAULT_LABELS + " old=true", 8).build());
  }
}
