package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.scheduler.placement.Group;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import io.swarmd.testtools.ObjectGraph;
import org.junit.jupiter.api.Test;

/** What the scheduler keeps in memory of objects that are gone. */
class SchedulerMemoryTest {

  private static final String VARIABLE = "ONLY_IN=the first version";

  private final Scheduler scheduler = new Scheduler();
  private final LoopOnState cluster = new LoopOnState(scheduler, node("n1"), service("s", 1)).start();
  private final ObjectGraph memory = ObjectGraph.of(scheduler);

  private static Task task() {
    return pending("a", "s", spec -> spec.getContainerBuilder().addEnv(VARIABLE));
  }

  private void placeAndDelete(Task task) {
    cluster.put(Table.TASK, task).settle();
    assertThat(cluster.get(Table.TASK, task.getId()).getStatus().getState()).isEqualTo(TaskState.ASSIGNED);
    cluster.delete(Table.TASK, task.getId());
  }

  @Test
  void keepsTheCheckedHostsOfTheCurrentVersion() {
    placeAndDelete(task());
    cluster.put(Table.SERVICE, service("s", 1));
    assertThat(memory.pathsTo(Group.class::isInstance)).isNotEmpty();
  }

  @Test
  void forgetsAReplacedVersion() {
    placeAndDelete(task());
    cluster.put(Table.SERVICE, service("s", 2));
    assertThat(memory.pathsTo(VARIABLE)).isEmpty();
  }

  @Test
  void forgetsARemovedService() {
    placeAndDelete(task());
    cluster.delete(Table.SERVICE, "s");
    assertThat(memory.pathsTo(VARIABLE)).isEmpty();
  }

  @Test
  void forgetsATaskThatIsPlacedAfterItsServiceWasRemoved() {
    cluster.delete(Table.SERVICE, "s");
    placeAndDelete(task());
    assertThat(memory.pathsTo(VARIABLE)).isEmpty();
  }

  @Test
  void forgetsAPreassignedTask() {
    placeAndDelete(task().toBuilder().setNodeId("n1").build());
    assertThat(memory.pathsTo(VARIABLE)).isEmpty();
  }

  /** No change of a config wakes the scheduler. */
  @Test
  void forgetsARemovedConfig() {
    cluster.put(Table.CONFIG, Config.newBuilder().setId("removed-config").build());
    placeAndDelete(task());
    cluster.delete(Table.CONFIG, "removed-config");
    assertThat(memory.pathsTo("removed-config")).isEmpty();
  }
}
