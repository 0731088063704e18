package io.swarmd.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.store.StoreView;
import io.swarmd.store.fixture.GivenGroup;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.state.StoreState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumAlertTest {

  private static final String PROBLEM = "Problem: manager m1: has no leader: quorum is lost, or this manager is cut off; "
      + "2 of 2 managers are needed, and it cannot reach m2 (10.0.0.2:4242)";
  private static final String RESOLVED = "Resolved: manager m1 has a leader again";

  private final GivenGroup managers =
      new GivenGroup(GivenGroup.member(1, "m1"), new ManagerGroup.Member(2, "m2", "10.0.0.2:4242", false, false));
  private final List<String> lines = new ArrayList<>();
  private SimulatedEnvironment environment;
  private StoreView store = StoreState.EMPTY.with(
      InternalSecrets.with(Webhook.SETTINGS, WebhookSettings.newBuilder().setUrl("http://chat.test").build(), Optional.empty()));
  private Optional<DeliveryError> deliveryError = Optional.empty();
  private int attempts;
  @TempDir
  private Path directory;

  @BeforeEach
  void startManager() {
    environment = new SimulatedEnvironment(1);
    managers.forgetListeners();
    new QuorumAlert(environment, managers, () -> store, (_, text, _) -> {
      attempts++;
      if (deliveryError.isEmpty()) {
        lines.addAll(text.lines().toList());
      }
      return CompletableFuture.completedFuture(deliveryError);
    }, "m1", directory.resolve("marker")).start();
  }

  private void runWithoutLeader(int seconds) {
    managers.leaderless(environment.monotonicNanos());
    managers.changed();
    environment.runFor(Duration.ofSeconds(seconds));
  }

  private void runWithLeader(int seconds) {
    managers.led();
    managers.changed();
    environment.runFor(Duration.ofSeconds(seconds));
  }

  @Test
  void reportsOnlyLastingChangesAndEachOnce() {
    runWithoutLeader(29);
    runWithLeader(60);
    assertThat(lines).isEmpty();
    runWithoutLeader(31);
    assertThat(lines).containsExactly(PROBLEM);
    runWithLeader(5);
    runWithoutLeader(3600);
    runWithLeader(11);
    assertThat(lines).containsExactly(PROBLEM, RESOLVED);
  }

  @Test
  void retriesUntilTheReceiverIsReachable() {
    deliveryError = Optional.of(new DeliveryError("unreachable"));
    runWithoutLeader(600);
    runWithLeader(20);
    assertThat(attempts).isBetween(10, 15);
    deliveryError = Optional.empty();
    runWithLeader(600);
    assertThat(lines).containsExactly(PROBLEM, RESOLVED);
  }

  @Test
  void waitsForRetryAfterUpToAnHour() {
    deliveryError = Optional.of(new DeliveryError("429", Duration.ofDays(1)));
    runWithoutLeader(3600);
    assertThat(attempts).isEqualTo(1);
    runWithoutLeader(60);
    assertThat(attempts).isEqualTo(2);
  }

  @Test
  void restartsNeitherRepeatNorForgetTheAlert() {
    runWithoutLeader(60);
    startManager();
    runWithoutLeader(60);
    startManager();
    runWithLeader(60);
    startManager();
    runWithLeader(60);
    assertThat(lines).containsExactly(PROBLEM, RESOLVED);
  }

  @Test
  void sendsNothingWithoutAWebhook() {
    store = StoreState.EMPTY;
    runWithoutLeader(60);
    runWithLeader(60);
    assertThat(attempts).isZero();
  }
}
