package io.swarmd.dispatcher.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.store.state.StoreState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StackRequestsTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StackRequests requests = new StackRequests(environment, Duration.ofSeconds(35));
  private final Service.Builder service = Service.newBuilder().setId("web");

  private void report(String proxyId, int bad, int all) {
    requests.update(proxyId, Map.of("t", CountedRequests.newBuilder().setBad(bad).setAll(all).build()),
        StoreState.of(service.build(), Task.newBuilder().setId("t").setServiceId("web").build()));
  }

  @Test
  void addsUpTheLatestCountersOfAllProxiesUntilTheyExpire() {
    service.getSpecBuilder().getAnnotationsBuilder().putLabels("com.docker.stack.namespace", "shop");
    report("one", 1, 5);
    report("two", 2, 10);
    report("one", 3, 8);
    assertThat(requests.of("t")).contains(new RequestCounts.Counts(5, 18));
    environment.runFor(Duration.ofSeconds(36));
    assertThat(requests.of("t")).isEmpty();
  }

  @Test
  void addsUpTheFailedPagesOfAllProxies() {
    service.getSpecBuilder().getAnnotationsBuilder().putLabels("com.docker.stack.namespace", "shop");
    FailedPage.Builder cart = FailedPage.newBuilder().setRoute("a.test").setHost("a.test").setPath("/cart").setCount(2);
    for (String proxyId : List.of("one", "two", "one")) {
      requests.update(proxyId, Map.of("t", CountedRequests.newBuilder().addFailedPages(cart).build()),
          StoreState.of(service.build(), Task.newBuilder().setId("t").setServiceId("web").build()));
    }
    assertThat(requests.failedPages("t")).containsExactly(cart.setCount(4).build());
  }

  @Test
  void leavesCanariesToTheirOwnCounters() {
    service.getSpecBuilder().getAnnotationsBuilder().putLabels("com.docker.stack.namespace", "shop")
        .putLabels(RolloutPolicy.ERRORS, "80/metrics bad all");
    report("one", 1, 5);
    assertThat(requests.of("t")).isEmpty();
  }
}
