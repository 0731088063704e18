package io.swarmd.scheduler.sticky;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.sticky.SlotHome;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Waiting tasks of a service that was sticky. */
class StickyTasksTest {

  private static final Task PLAIN = Task.newBuilder().setId("t").setServiceId("db").setSlot(1).build();

  @Test
  void withoutTheLabelATaskNeedsNoNodeThatCopies() {
    assertThat(StickyTasks.asOrdinary(Sticky.MOVE.in(PLAIN), StoreState.of(Service.newBuilder().setId("db").build())))
        .map(task -> Sticky.of(task.getServiceAnnotations())).contains(Sticky.OFF);
  }

  @Test
  void afterTheRemovalOfTheServiceNoSecondWriterStarts() {
    assertThat(StickyTasks.asOrdinary(Sticky.STAY.in(PLAIN), StoreState.EMPTY)).isEmpty();
    assertThat(StickyTasks.asOrdinary(PLAIN, StoreState.of(SlotHome.EXTENSION,
        new SlotHome("db", 1, "n1", "n1").resource(Optional.empty())))).as("a task from before the label").isEmpty();
    assertThat(StickyTasks.asOrdinary(PLAIN, StoreState.EMPTY)).contains(PLAIN);
  }
}
