package io.swarmd.controlapi.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.store.Records;
import io.swarmd.store.Table;
import io.swarmd.store.control.ControlLoopRunner;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The goals of docs/reference/teams/logins.md, 5.6, on simulated time. */
class LoginRenewalsTest {

  private static final User ALICE =
      User.newBuilder().setWay(User.Way.OIDC).setName("alice").addGroups("oidc:shop").setLoginId("1").build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(7);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final LoginState state = new LoginState();
  private final List<Instant> requests = new ArrayList<>();
  /** The only token that the provider accepts. */
  private String validToken = "first";
  private Function<RenewedLogin, CompletableFuture<Renewal>> provider = this::rotate;
  private ControlLoopRunner leader;

  @BeforeEach
  void logIn() {
    setIssuer("https://id.example.org");
    logIn(ALICE);
    lead();
  }

  private void logIn(User user) {
    RenewedLogin login = RenewedLogins.begun(user, validToken, state.digest(store.view()).orElseThrow(),
        environment.now().plus(Duration.ofHours(1)), environment.now());
    store.commit(RenewedLogins.secret(login, Optional.empty()));
  }

  private void setIssuer(String issuer) {
    Policy policy = new Policy(AccessPolicy.newBuilder().setOidc(OidcProvider.newBuilder().setIssuer(issuer)).build());
    store.update(tx -> {
      Records.put(tx, Table.RESOURCE, policy.toResource(tx.get(Table.RESOURCE, Policy.ID)));
      return true;
    });
  }

  private void lead() {
    leader = ControlLoopRunner.start(environment, store.store(), new LoginRenewals((_, login) -> {
      requests.add(environment.now());
      return provider.apply(login);
    }), environment.newLoop("renewals"), store.term(), Metrics.NONE);
  }

  private CompletableFuture<Renewal> rotate(RenewedLogin login) {
    if (!login.getRefreshToken().equals(validToken)) {
      return CompletableFuture.completedFuture(new Renewal.Ended("the token was used before"));
    }
    validToken = "token " + requests.size();
    return CompletableFuture.completedFuture(new Renewal.Confirmed(validToken, List.of("oidc:blog")));
  }

  private void respond(Renewal renewal) {
    provider = _ -> CompletableFuture.completedFuture(renewal);
  }

  private void pass(int minutes) {
    environment.runFor(Duration.ofMinutes(minutes));
  }

  private RenewedLogin check() {
    return state.check(ALICE, store.view(), environment.now()).orElseThrow();
  }

  @Test
  void oneLoginLastsTwelveHoursThroughChangesOfTheLeader() {
    for (int minute = 1; minute < 12 * 60; minute++) {
      pass(1);
      check();
      if (minute % 97 == 0) {
        leader.close();
        lead();
      }
    }
    assertThat(check().getUser().getGroupsList()).containsExactly("oidc:blog");
    assertThat(requests).hasSize(12 * 12 - 1);
    pass(2);
    assertThat(store.view().all(Table.SECRET)).isEmpty();
  }

  @Test
  void aRemovedUserLosesAccessAtTheNextRenewal() {
    pass(6);
    respond(new Renewal.Ended("no such user"));
    pass(5);
    assertThatThrownBy(this::check).hasMessageContaining("your login has ended");
    assertThat(store.view().all(Table.SECRET)).isEmpty();
  }

  @Test
  void anOutageSuspendsTheLoginAfterFifteenMinutesUntilItIsOver() {
    respond(new Renewal.Unknown(validToken, "status 503"));
    pass(14);
    check();
    pass(1);
    assertThatThrownBy(this::check).hasMessageContaining("suspended").hasMessageContaining("status 503");
    pass(120);
    provider = this::rotate;
    pass(2);
    assertThat(check().getError()).isEmpty();
  }

  @Test
  void aLoginIsSuspendedAlsoIfNoLeaderRenewsIt() {
    leader.close();
    pass(15);
    assertThatThrownBy(this::check).hasMessageContaining("suspended");
  }

  @Test
  void aSlowResponseIsAwaitedAndCountsFromItsRequest() {
    CompletableFuture<Renewal> slow = new CompletableFuture<>();
    provider = _ -> slow;
    pass(9);
    assertThat(requests).hasSize(1);
    slow.complete(new Renewal.Confirmed("late", List.of()));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(check().getRefreshToken()).isEqualTo("late");
    assertThat(RenewedLogins.validUntil(check())).isEqualTo(requests.getFirst().plus(Duration.ofMinutes(15)));
  }

  @Test
  void theNextTokenIsKeptIfTheResponseCannotBeChecked() {
    validToken = "second";
    respond(new Renewal.Unknown("second", "the keys cannot be read"));
    environment.runFor(Duration.ofSeconds(5 * 60 + 1));
    provider = this::rotate;
    pass(30);
    assertThat(check().getWasRenewed()).isTrue();
  }

  @Test
  void aClientThatMayNotRefreshKeepsItsTwelveHours() {
    respond(new Renewal.Unsupported("unauthorized_client"));
    pass(11 * 60);
    assertThat(check().getRefreshToken()).isEmpty();
    assertThat(requests).hasSize(1);
  }

  @Test
  void aClientThatLosesThatRightDoesNot() {
    pass(6);
    respond(new Renewal.Unsupported("unauthorized_client"));
    pass(15);
    assertThatThrownBy(this::check).hasMessageContaining("suspended");
  }

  @Test
  void anotherProviderGetsNoToken() {
    setIssuer("https://other.example.org");
    pass(10);
    assertThat(requests).isEmpty();
    assertThat(store.view().all(Table.SECRET)).isEmpty();
  }

  @Test
  void aDrillUsesNoToken() {
    store.update(tx -> tx.update(Table.SECRET, RenewedLogins.forDrill(tx.all(Table.SECRET).iterator().next())));
    pass(10);
    assertThat(requests).isEmpty();
    assertThat(store.view().all(Table.SECRET)).isEmpty();
  }

  @Test
  void fewRequestsRunAtOnce() {
    for (int id = 2; id <= 100; id++) {
      logIn(ALICE.toBuilder().setLoginId(Integer.toString(id)).build());
    }
    CompletableFuture<Renewal> slow = new CompletableFuture<>();
    provider = _ -> slow;
    pass(6);
    assertThat(requests).hasSize(16);
    slow.complete(new Renewal.Confirmed("next", List.of()));
    pass(1);
    assertThat(requests).hasSize(100);
  }
}
