package io.swarmd.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.access.Policy;
import io.swarmd.web.access.WebCaller;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LiveSwarmTest {

  private final LiveSwarm swarm = new LiveSwarm(new Managers(() -> {
    throw new Failure(503, "no manager");
  }), "{}", Duration.ofHours(1));

  @AfterEach
  void close() {
    swarm.close();
  }

  private static WebCaller visit(String name, AccessPolicy.Builder policy) {
    return new WebCaller(User.newBuilder().setWay(User.Way.OIDC).setName(name).build(),
        Optional.of(new Policy(policy.setOidc(OidcProvider.getDefaultInstance()).build())));
  }

  @Test
  void onlyViewersOfOnePolicyShareAWatch() {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addViewers("*").addAdmins("erin");
    LiveUpdates shared = swarm.join(visit("vera", policy)).orElseThrow();
    assertThat(swarm.join(visit("victor", policy))).containsSame(shared);
    assertThat(swarm.join(visit("erin", policy)).orElseThrow()).isNotSameAs(shared);
    assertThat(swarm.join(visit("vera", policy.addOperators("dave"))).orElseThrow()).isNotSameAs(shared);
  }

  @Test
  void anUnusedWatchMakesRoomAtTheLimit() {
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAdmins("*");
    for (int user = 0; user < LiveSwarm.MAX_WATCHES; user++) {
      assertThat(swarm.join(visit("user" + user, policy))).isPresent();
    }
    assertThat(swarm.join(visit("late", policy))).isEmpty();
    assertThat(swarm.join(visit("user1", policy))).isPresent();
    swarm.leave(visit("user0", policy));
    assertThat(swarm.join(visit("late", policy))).isPresent();
  }
}
