package io.swarmd.swarmd.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.JobStatus;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.TaskOrchestrator;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.store.simulated.SimulatedGroup;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that runs across several leaders: each continues where the last one stopped, and never two at once. */
class JobsAfterElectionTest {

  private static final Service JOB = Service.newBuilder().setId("job").setSpecVersion(Version.getDefaultInstance())
      .setJobStatus(JobStatus.newBuilder().setJobIteration(Version.getDefaultInstance()))
      .setSpec(ServiceSpec.newBuilder().setReplicatedJob(ReplicatedJob.newBuilder()
          .setMaxConcurrent(2).setTotalCompletions(8))).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final SimulatedGroup group = new SimulatedGroup(environment, 3, LogFaults.NONE);
  /** The managers that processed tasks since this was cleared. */
  private final Set<Integer> active = new TreeSet<>();
  private final List<Store> managers = IntStream.range(0, group.size()).mapToObj(this::manager).toList();

  private Store manager(int member) {
    Store store = LocalStore.start(environment, group.log(member), Metrics.NONE);
    LeaderLoop tasks = new LeaderLoop("tasks", environment, () -> new TaskOrchestrator(environment));
    new Leadership(environment, store, () -> CompletableFuture.completedFuture(null),
        List.of(new Leadership.Part("tasks", term -> tasks.start(store, term, new Runs(member))::run)));
    return store;
  }

  /** Every call of a loop is measured, which shows whose loops run. */
  private final class Runs implements Metrics {

    private final int member;

    Runs(int member) {
      this.member = member;
    }

    @Override
    public void count(String name, long by, String... labels) {}

    @Override
    public void gauge(String name, double value, String... labels) {}

    @Override
    public void time(String name, Duration span, String... labels) {
      active.add(member);
    }
  }

  @Test
  @Tag("orchestration-42")
  void onlyLeaderReconcilesJob() {
    elect(0);
    managers.get(0).update(tx -> tx.create(Table.SERVICE, JOB));
    settle();
    assertThat(slots(0)).containsExactlyInAnyOrder(0L, 1L);

    for (int leader : List.of(1, 2, 0)) {
      elect(leader);
      active.clear();
      completeTasks(leader);
      assertThat(active).containsExactly(leader);
    }

    assertThat(slots(0)).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L);
  }

  private void elect(int member) {
    group.elect(member);
    settle();
  }

  private void settle() {
    environment.runFor(Duration.ofSeconds(1));
  }

  private void completeTasks(int leader) {
    Store store = managers.get(leader);
    store.view().all(Table.TASK).stream().filter(task -> !TaskStates.completed(task)).forEach(task -> {
      Task.Builder done = task.toBuilder();
      done.getStatusBuilder().setState(TaskState.COMPLETE);
      store.update(tx -> tx.update(Table.TASK, done.build()));
    });
    settle();
  }

  private List<Long> slots(int member) {
    return managers.get(member).view().all(Table.TASK).stream().map(Task::getSlot).toList();
  }
}
