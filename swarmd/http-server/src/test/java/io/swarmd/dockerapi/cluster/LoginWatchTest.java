package io.swarmd.dockerapi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.v1.CheckLoginResponse;
import io.swarmd.api.v1.User;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LoginWatchTest {

  private static final User ALICE = User.newBuilder().setLoginId("1").addGroups("oidc:shop").build();

  private Duration elapsed = Duration.ZERO;

  private static CheckLoginResponse valid(String... groups) {
    return CheckLoginResponse.newBuilder().addAllGroups(List.of(groups)).setValidFor(WireTime.span(Duration.ofMinutes(15)))
        .setCheckAfter(WireTime.span(Duration.ofMinutes(1))).build();
  }

  /** Watches for a day, with a leader that responds otherwise after an hour. */
  private boolean endsWhenLeader(Supplier<CheckLoginResponse> later) {
    return new LoginWatch(ALICE, () -> elapsed.toHours() < 1 ? valid("oidc:shop") : later.get(), () -> elapsed.toNanos(),
        span -> elapsed = elapsed.plus(span)).awaitEnd(() -> elapsed.toDays() < 1);
  }

  private static Supplier<CheckLoginResponse> failing(Status status) {
    return () -> {
      throw status.asRuntimeException();
    };
  }

  @Test
  void aRenewedLoginStaysAlsoWithANewGroup() {
    assertThat(endsWhenLeader(() -> valid("oidc:blog", "oidc:shop"))).isFalse();
  }

  @Test
  void endsWithinAMinuteOfTheLogin() {
    assertThat(endsWhenLeader(failing(Status.UNAUTHENTICATED))).isTrue();
    assertThat(elapsed.toMinutes()).isEqualTo(60);
  }

  @Test
  void endsWithinAMinuteOfAGroup() {
    assertThat(endsWhenLeader(() -> valid("oidc:blog"))).isTrue();
    assertThat(elapsed.toMinutes()).isEqualTo(60);
  }

  @Test
  void withoutALeaderLastsAsLongAsTheLoginWasValid() {
    assertThat(endsWhenLeader(failing(Status.UNAVAILABLE))).isTrue();
    assertThat(elapsed).isEqualTo(Duration.ofMinutes(59 + 15).plusSeconds(2));
  }
}
