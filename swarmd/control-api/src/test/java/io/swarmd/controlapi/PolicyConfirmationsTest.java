package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.api.v1.ReportEnforcementRequest;
import io.swarmd.controlapi.access.EnforcementService;
import io.swarmd.controlapi.access.PolicyConfirmations;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.model.access.Policy;
import io.swarmd.store.fixture.GivenGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the Docker API of the follower m2 (docs/reference/teams/policy.md, 1.8). */
class PolicyConfirmationsTest {

  private static final AccessPolicy POLICY = AccessPolicy.newBuilder().addAdmins("erin").build();

  private final ControlFixture control = new ControlFixture();
  private final EnforcementService other = new EnforcementService(control.store.store(), Runnable::run);
  private PolicyConfirmations confirmations;

  @BeforeEach
  void twoManagers() {
    control.managers.put(GivenGroup.member(1, "m1")).put(GivenGroup.member(2, "m2"));
    control.serving(_ -> List.of(other));
    confirmations = new PolicyConfirmations(
        new ManagerContext(control.environment, control.store.store(), control.managers, Runnable::run),
        new EnforcementService(control.store.store(), Runnable::run), _ -> control.channel);
    control.store.commit(Policy.EXTENSION);
    control.store.commit(new Policy(POLICY).toResource(Optional.empty()));
  }

  @AfterEach
  void close() {
    control.close();
  }

  private void report(ReportEnforcementRequest.Builder request) {
    control.call(_ -> PolicyEnforcementGrpc.newFutureStub(control.channel).reportEnforcement(request.build()));
  }

  private void pass(int seconds) {
    control.environment.runFor(Duration.ofSeconds(seconds));
  }

  @Test
  void aManagerWithoutADockerApiConfirmsAtOnce() {
    CompletableFuture<List<String>> unconfirmed = confirmations.unconfirmed();
    pass(1);
    assertThat(unconfirmed).isCompletedWithValue(List.of());
  }

  @Test
  void theChangeWaitsUntilTheDockerApiHasThisPolicy() {
    report(ReportEnforcementRequest.newBuilder());
    CompletableFuture<List<String>> unconfirmed = confirmations.unconfirmed();
    pass(1);
    report(ReportEnforcementRequest.newBuilder().setPolicy(POLICY.toBuilder().addAdmins("mallory")));
    pass(1);
    assertThat(unconfirmed).isNotDone();

    report(ReportEnforcementRequest.newBuilder().setPolicy(POLICY));
    pass(1);
    assertThat(unconfirmed).isCompletedWithValue(List.of());
  }

  @Test
  void theChangeWaitsForADockerApiThatHasNotReportedYet() {
    other.expectDockerApi();
    CompletableFuture<List<String>> unconfirmed = confirmations.unconfirmed();
    pass(1);
    assertThat(unconfirmed).isNotDone();

    report(ReportEnforcementRequest.newBuilder().setPolicy(POLICY));
    pass(1);
    assertThat(unconfirmed).isCompletedWithValue(List.of());
  }

  @Test
  void aManagerThatDoesNotAnswerIsNamed() {
    report(ReportEnforcementRequest.newBuilder());
    CompletableFuture<List<String>> unconfirmed = confirmations.unconfirmed();
    pass(6);
    assertThat(unconfirmed).isCompletedWithValue(List.of("m2"));
  }
}
