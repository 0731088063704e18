package io.swarmd.store.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.store.state.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class RewriteThrottleTest {

  private static final int MANY = 4 * RewriteThrottle.MAX_REWRITES;
  private static final int WRITES_PER_MINUTE = 12;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);

  @Test
  void throttlesOnlyTheObjectThatNeverSettlesUntilItIsFixed() {
    start((service, _) -> name(service).equals("bad") ? status(service) + "x" : "ok");
    store.commit(Samples.service("a", "bad"));
    assertThat(status("a")).hasSize(RewriteThrottle.MAX_REWRITES);

    store.commit(Samples.service("b", "good"));
    assertThat(status("b")).isEqualTo("ok");
    environment.runFor(Duration.ofMinutes(1));
    assertThat(status("a")).hasSize(RewriteThrottle.MAX_REWRITES + WRITES_PER_MINUTE);

    store.commit(Samples.service("a", "fixed"));
    environment.runFor(RewriteThrottle.DELAY);
    assertThat(status("a")).isEqualTo("ok");
  }

  @Test
  void objectsThatNeverSettleAreNoCauseForEachOther() {
    start((service, _) -> status(service) + "x");
    store.commit(Samples.service("a", "a"), Samples.service("b", "b"));
    assertThat(status("a") + status("b")).hasSize(2 * RewriteThrottle.MAX_REWRITES);
  }

  @Test
  void throttlesLoopsThatUndoEachOther() {
    start((_, _) -> "on");
    start((_, _) -> "off");
    store.commit(Samples.service("a", "a"));
    environment.runFor(Duration.ofMinutes(1));
    long before = store.view().version();
    environment.runFor(Duration.ofMinutes(1));
    assertThat(store.view().version() - before).isBetween(1L, 2L * WRITES_PER_MINUTE);
  }

  @Test
  void neverDelaysTheResponseToANewSpec() {
    start((service, _) -> name(service));
    for (int update = 0; update < MANY; update++) {
      store.commit(Samples.service("a", "name" + update));
      assertThat(status("a")).isEqualTo("name" + update);
    }
  }

  @Test
  void neverDelaysTheResponseToOtherObjects() {
    start((service, view) -> service.getId().equals("1") ? Integer.toString(view.all(Table.SERVICE).size()) : "");
    for (int count = 1; count < MANY; count++) {
      store.commit(Samples.service(Integer.toString(count), "name" + count));
      assertThat(status("1")).isEqualTo(Integer.toString(count));
    }
  }

  @Test
  void neverDelaysPeriodicUpdates() {
    RewriteThrottle throttle = new RewriteThrottle("periodic");
    for (int second = 0; second < MANY; second++) {
      store.commit(Samples.service("a", "a"));
      Unit unit = Unit.of("a", new Unit.Update<>(Table.SERVICE, store.get(Table.SERVICE, "a")));
      assertThat(throttle.delays(unit, Duration.ofSeconds(second).toNanos())).isFalse();
    }
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  private static String status(Service service) {
    return service.getUpdateStatus().getMessage();
  }

  private String status(String id) {
    return status(store.get(Table.SERVICE, id));
  }

  private void start(BiFunction<Service, StoreView, String> rule) {
    ControlLoopRunner.start(environment, store.store(), new StatusLoop(rule), environment.newLoop("status"), store.term(),
        Metrics.NONE);
    environment.runDue();
  }

  /** Sets the status of each service by a rule. */
  private static final class StatusLoop extends Reconciler<String> {

    private final BiFunction<Service, StoreView, String> rule;

    StatusLoop(BiFunction<Service, StoreView, String> rule) {
      this.rule = rule;
    }

    @Override
    public String name() {
      return "status";
    }

    @Override
    public Interest interest() {
      return Interest.in(Table.SERVICE);
    }

    @Override
    protected void changed(Change<?> change, StoreView after, Instant now) {
      assertThat(after.version()).as("transactions").isLessThan(10L * MANY);
      after.all(Table.SERVICE).forEach(service -> enqueue(service.getId()));
    }

    @Override
    protected void reconcile(String id, StoreView view, Instant now) {
      Service service = view.get(Table.SERVICE, id).orElseThrow();
      String wanted = rule.apply(service, view);
      if (!wanted.equals(status(service))) {
        Service.Builder changed = service.toBuilder();
        changed.getUpdateStatusBuilder().setMessage(wanted);
        write(id, Unit.of(id, new Unit.Update<>(Table.SERVICE, changed.build())));
      }
    }
  }
}
