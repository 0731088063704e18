package io.swarmd.history.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.status.StateName;
import io.swarmd.store.StoreView;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusEventsTest {

  private final StoreView view = StoreFixture.leading(new SimulatedEnvironment(1)).view();
  private final StatusEvents events = new StatusEvents(List.of());

  private List<String> textsAt(long second, StateName state, Level level) {
    ObjectStatus status = state.with(level, "").setKind(EventSubject.SERVICE).setId("s1").setName("web").build();
    return events.update(List.of(status), view, Instant.ofEpochSecond(second)).stream()
        .map(event -> event.getEvent().getText()).toList();
  }

  @Test
  void theFirstRestartOfACrashLoopIsNoRecovery() {
    assertThat(textsAt(0, StateName.RESTARTING, Level.CRITICAL)).containsExactly("restarting");
    assertThat(textsAt(5, StateName.RUNNING, Level.OK)).containsExactly("runs again after 5s");
    assertThat(textsAt(8, StateName.CRASH_LOOP, Level.CRITICAL)).containsExactly("crash loop");
    assertThat(textsAt(48, StateName.RUNNING, Level.OK)).containsExactly("recovered after 40s");
  }
}
