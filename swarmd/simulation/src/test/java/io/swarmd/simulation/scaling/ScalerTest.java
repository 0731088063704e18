package io.swarmd.simulation.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.store.Table;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Six tasks have run for ten minutes with a load that fits them. */
class ScalerTest {

  private static final double TARGET_LOAD = 4;
  private static final double LOW = 1;

  private final LoadedService web = new LoadedService(1, 6, spec -> { });

  ScalerTest() {
    assertThat(web.run(600, TARGET_LOAD)).isEqualTo(6);
  }

  private String reason() {
    return ScalingText.reason(web.service()).orElseThrow();
  }

  private void scale(long count) {
    web.change(service -> service.getSpecBuilder().getReplicatedBuilder().setReplicas(count));
  }

  @Test
  void serviceOnTargetIsNotWritten() {
    long version = web.store.view().version();
    web.run(1_800, TARGET_LOAD);
    assertThat(web.store.view().version()).isEqualTo(version);
    assertThat(reason()).isEqualTo("the count fits the load");
  }

  @Test
  @Tag("automation-16")
  void scalesUpWithoutReportsFromAThirdOfNodes() {
    web.silentNodes = LoadedService.NODES / 3;
    assertThat(web.run(600, 10)).isBetween(13L, 17L);
  }

  @Test
  @Tag("automation-17")
  void keepsCountWithoutReports() {
    web.silentNodes = LoadedService.NODES;
    assertThat(web.run(900, 10)).isEqualTo(6);
    assertThat(web.run(900, LOW)).isEqualTo(6);
    assertThat(reason()).isEqualTo("unchanged until its tasks have usage data");
  }

  @Test
  @Tag("automation-18")
  void aNewLeaderShrinksNothingForFiveMinutes() {
    web.run(240, LOW);
    web.becomeLeader();
    assertThat(web.run(295, LOW)).isEqualTo(6);
    assertThat(reason()).startsWith("scales down once the load has been below");
    assertThat(web.run(60, LOW)).isEqualTo(2);
    assertThat(ScalingText.change(web.service().getScaling().getLastChange())).matches("\\d to 2 tasks, as CPU was at \\d+%");
  }

  @Test
  void aCountThatWasSetByHandStaysForFiveMinutes() {
    scale(20);
    assertThat(web.run(295, TARGET_LOAD)).isEqualTo(20);
    assertThat(web.run(120, TARGET_LOAD)).isBetween(6L, 7L);
  }

  @Test
  @Tag("automation-23")
  void pausesAtZeroUntilScaledUpManually() {
    scale(0);
    assertThat(web.run(900, 10)).isZero();
    assertThat(reason()).isEqualTo("not scaled while it has 0 tasks");
    scale(1);
    assertThat(web.run(120, 10)).isGreaterThan(1);
  }

  @Test
  void aStoppedServiceKeepsItsCount() {
    web.change(service -> service.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.stopped", "true"));
    assertThat(web.run(900, LOW)).isEqualTo(6);
  }

  @Test
  @Tag("automation-24")
  void neverExceedsMaxReplicas() {
    web.change(service -> service.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.scale.max", "8"));
    web.run(600, 10);
    assertThat(web.maxCount()).isEqualTo(8);
    assertThat(reason()).isEqualTo("at its maximum: the load needs more");
  }

  @Test
  void aPausedUpdateOnlyGrowsAndStaysAsItIs() {
    web.change(service -> service.setPreviousSpec(service.getSpec()).getUpdateStatusBuilder().setState(UpdateState.PAUSED));
    Service before = web.service();
    long grown = web.run(600, 10);
    assertThat(grown).isGreaterThan(12);
    assertThat(web.run(900, LOW)).isEqualTo(grown);
    assertThat(reason()).isEqualTo("scales down once its update has finished");

    Service.Builder rest = web.service().toBuilder().setMeta(before.getMeta()).setScaling(before.getScaling());
    rest.getSpecBuilder().getReplicatedBuilder().setReplicas(6);
    assertThat(rest.build()).isEqualTo(before);
    assertThat(web.store.view().all(Table.RESOURCE)).as("no history").isEmpty();

    web.change(service -> service.getUpdateStatusBuilder().setState(UpdateState.COMPLETED));
    assertThat(web.run(20, LOW)).isEqualTo(2);
  }

  @Test
  void helperLabelsAreIgnoredWhileHelperRuns() {
    Service.Builder helper = Service.newBuilder().setId("helper");
    helper.getSpecBuilder().getAnnotationsBuilder().setName("helper");
    helper.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("jcwimer/docker-swarm-autoscaler:latest");
    web.store.commit(helper.build());
    web.change(service -> service.getSpecBuilder().getAnnotationsBuilder().clearLabels().putLabels("swarm.autoscaler", "true")
        .putLabels("swarm.autoscaler.maximum", "9"));
    assertThat(web.run(600, 10)).isEqualTo(6);
    assertThat(reason()).isEqualTo("not scaled by managers while docker-swarm-autoscaler runs");

    Node.Builder node = Node.newBuilder().setId("standalone");
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.controllers", "docker-swarm-autoscaler");
    web.store.commit(node.build());
    web.store.delete(Table.SERVICE, "helper");
    assertThat(web.run(600, 10)).isEqualTo(6);

    web.store.delete(Table.NODE, "standalone");
    assertThat(web.run(120, 10)).isEqualTo(9);
  }
}
