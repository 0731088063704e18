package io.swarmd.orchestrator.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Version;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.model.update.SpecChange;
import io.swarmd.orchestrator.TestObjects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which set of tasks serves, and which version a rollback restores, after each request. */
class BlueGreenTransitionsTest {

  private Service service;
  private long version = 10;

  @BeforeEach
  void deployTheFirstVersion() {
    Service.Builder first = TestObjects.replicated("s", 2).toBuilder();
    first.getSpecBuilder().getAnnotationsBuilder().putLabels(RolloutPolicy.UPDATE, RolloutPolicy.BLUE_GREEN);
    service = first.build();
  }

  private void request(Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    change.accept(spec);
    service = SpecChange.requested(service, spec.build(), Version.newBuilder().setIndex(++version).build()).build();
  }

  private void deploy(String image) {
    request(spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image));
  }

  private void promote() {
    service = RolloutTransitions.promoted(service.toBuilder(), RolloutPolicy.of(service.getSpec()).orElseThrow()).build();
  }

  private void assertSets(long serving, long next, String previousImage) {
    assertThat((long) service.getRollout().getServingSet()).as("serving").isEqualTo(serving);
    assertThat((long) service.getRollout().getNextSet()).as("next").isEqualTo(next);
    assertThat(service.getPreviousSpec().getTask().getContainer().getImage()).isEqualTo(previousImage);
  }

  @Test
  void eachVersionOnTrialGetsANewSetAndTheServingVersionStaysPrevious() {
    deploy("image:2");
    assertSets(0, 1, "image:1");
    deploy("image:3");
    assertSets(0, 2, "image:1");
    deploy("image:1");
    assertSets(0, 0, "image:1");
  }

  @Test
  void scalingKeepsTheTrialAndTheOldSet() {
    deploy("image:2");
    request(spec -> spec.getReplicatedBuilder().setReplicas(3));
    assertSets(0, 1, "image:1");
    promote();
    request(spec -> spec.getReplicatedBuilder().setReplicas(4));
    assertSets(1, 0, "image:1");
    assertThat(service.getRollout().hasKept()).isTrue();
  }

  @Test
  void theLabelRequestsOnePromotionAndSwitchesNoTrafficYet() {
    deploy("image:2");
    request(spec -> spec.getAnnotationsBuilder().putLabels(RolloutPolicy.PROMOTE, "true"));
    assertThat(service.getRollout().getTrial().getPromote()).isTrue();
    assertSets(0, 1, "image:1");
    deploy("image:3");
    assertThat(service.getRollout().getTrial().getPromote()).isFalse();
  }

  @Test
  void aRollbackSwitchesToTheKeptSetOrStartsANewOne() {
    deploy("image:2");
    promote();
    rollBack();
    assertSets(0, 0, "image:2");

    service = RolloutTransitions.ended(service.toBuilder()).build();
    rollBack();
    assertSets(0, 2, "image:1");
    assertThat(service.getRollout().getTrial().getPromote()).isTrue();
  }

  private void rollBack() {
    service = RolloutTransitions.rolledBack(service,
        service.toBuilder().setSpec(service.getPreviousSpec()).setPreviousSpec(service.getSpec())).build();
  }
}
