package io.swarmd.controlapi.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ServiceWarningsTest {

  private static final String TYPO = "label swarmd.stiky is unknown and has no effect: did you mean swarmd.sticky?";

  private CompletableFuture<List<String>> advice = CompletableFuture.completedFuture(List.of("no suitable node"));

  private List<String> warnings(boolean checkCluster, String... constraints) {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.stiky", "true");
    service.getSpecBuilder().getTaskBuilder().getPlacementBuilder().addAllConstraints(List.of(constraints));
    return new ServiceWarnings(_ -> advice, Runnable::run).of(service.build(), checkCluster).join().getWarningsList();
  }

  @Test
  void theClusterIsCheckedOnlyOnRequestAndNotForPlainServices() {
    assertThat(warnings(true, "node.role==worker")).containsExactly(TYPO, "no suitable node");
    assertThat(warnings(false, "node.role==worker")).containsExactly(TYPO);
    assertThat(warnings(true)).containsExactly(TYPO);
  }

  @Test
  void onlyAServiceThatMayGetAWarningWakesAWorker() {
    ServiceWarnings withoutWorkers = new ServiceWarnings(_ -> advice, _ -> { });
    Service.Builder plain = Service.newBuilder();
    plain.getSpecBuilder().getAnnotationsBuilder().putLabels("tier", "web");
    Service.Builder container = plain.clone();
    container.getSpecBuilder().getTaskBuilder().getContainerBuilder().putLabels("Swarm_sticky", "true");
    Service.Builder volume = plain.clone();
    volume.getSpecBuilder().getTaskBuilder().getContainerBuilder().addMountsBuilder().getVolumeOptionsBuilder()
        .putLabels("swarmd.bakup", "@daily");

    assertThat(withoutWorkers.of(plain.build(), true)).isCompleted();
    assertThat(withoutWorkers.of(container.build(), true)).isNotDone();
    assertThat(withoutWorkers.of(volume.build(), true)).isNotDone();
  }

  @Test
  void failedAdviceDoesNotFailTheWrite() {
    advice = CompletableFuture.failedFuture(new IllegalStateException("busy"));

    assertThat(warnings(true, "node.role==worker")).containsExactly(TYPO);
  }
}
