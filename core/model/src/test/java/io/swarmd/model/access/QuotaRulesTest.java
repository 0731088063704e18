package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuotaRulesTest {

  private static final long CPU = 1_000_000_000;
  private static final long GIB = 1 << 30;
  private static final Team SHOP = Team.newBuilder().setName("shop")
      .setQuota(TeamQuota.newBuilder().setNanoCpus(8 * CPU).setMemoryBytes(16 * GIB).setTasks(50)).build();

  @Test
  void missingLimitsAreNamedWithTheLinesToAdd() {
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().clearResources()))
        .contains("deploy: {resources: {limits: {cpus: \"0.5\", memory: 256m}}}", "--limit-cpu 0.5 --limit-memory 256m");
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(-1)))
        .contains("{memory: 256m}").doesNotContain("cpu");
    assertThat(rejection(Team.getDefaultInstance(), spec -> spec.getTaskBuilder().clearResources())).isEmpty();
  }

  @Test
  @Tag("teams-27")
  void taskLargerThanTheQuotaIsRejected() {
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(8 * CPU)))
        .isEmpty();
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(9 * CPU)))
        .isEqualTo("have a task with a limit of 9 CPUs: its whole quota is 8 CPUs");
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(17 * GIB)))
        .endsWith("its whole quota is 16 GiB of memory");
    assertThat(rejection(SHOP, spec -> spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(2 * CPU)))
        .isEqualTo("reserve 2 CPUs for a task with a limit of 1 CPUs");
  }

  @Test
  void taskCountsAreBounded() {
    assertThat(rejection(SHOP, spec -> spec.getReplicatedBuilder().setReplicas(108))).isEmpty();
    assertThat(rejection(SHOP, spec -> spec.getReplicatedBuilder().setReplicas(109)))
        .isEqualTo("have 109 replicas: its quota allows 8 such tasks, and 100 more may be pending");
    assertThat(rejection(SHOP, spec -> spec.getReplicatedBuilder().setReplicas(-1))).startsWith("have 18446744073709551615");
    assertThat(rejection(Team.getDefaultInstance(), spec -> spec.getReplicatedBuilder().setReplicas(10_001)))
        .isEqualTo("have 10001 replicas: 10000 is the maximum");
    assertThat(rejection(SHOP, spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(8).setTotalCompletions(10_000))).isEmpty();
    assertThat(rejection(SHOP, spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(8).setTotalCompletions(10_001)))
        .contains("10001 completions");
    assertThat(rejection(SHOP, spec -> spec.getReplicatedJobBuilder().setTotalCompletions(109))).contains("job at once");
    assertThat(rejection(SHOP, spec -> spec.getAnnotationsBuilder().putLabels("swarmd.scale.cpu", "50")
        .putLabels("swarmd.scale.max", "109"))).contains("by scaling");
    assertThat(rejection(SHOP, spec -> spec.getAnnotationsBuilder().putLabels("swarm.cronjob.enable", "true")
        .putLabels("swarm.cronjob.schedule", "* * * * *").putLabels("swarm.cronjob.replicas", "109"))).contains("by a schedule");
  }

  @Test
  void onlyOnePredecessorInASlotIsFree() {
    QuotaUse small = new QuotaUse(CPU, 2 * GIB, 1);
    assertThat(small.addedTo(List.of(small))).isEqualTo(QuotaUse.NONE);
    assertThat(new QuotaUse(3 * CPU, GIB, 1).addedTo(List.of(small))).isEqualTo(new QuotaUse(2 * CPU, 0, 0));
    assertThat(small.addedTo(List.of(small, small))).isEqualTo(small);
    assertThat(new QuotaUse(9 * CPU, 0, 9).rejection(SHOP, QuotaUse.NONE)).isEmpty();
    assertThat(new QuotaUse(0, 16 * GIB, 1).rejection(SHOP, small)).contains("team shop: 16 GiB of 16 GiB of memory used");
  }

  /** Of one replica with 1 CPU and 1 GiB; empty if it is allowed. */
  private static String rejection(Team team, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(CPU).setMemoryBytes(GIB);
    change.accept(spec);
    return QuotaRules.rejection(team, spec.build()).orElse("");
  }
}
