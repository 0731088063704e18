package io.swarmd.orchestrator.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Runs random histories of jobs with all restart conditions. The concurrency limit always holds. Once the faults stop, every
 * slot and node finishes, and then nothing more is written.
 */
@Tag("longer")
class JobConvergenceTest {

  private static final int JOBS = 3;

  private RandomHistory scenario;
  private RandomChanges changes;
  private LoopRig rig;
  private int made;

  @Property(tries = 150)
  @Tag("convergence")
  void replicatedJobs(@ForAll long seed) {
    converges(seed, id -> TestObjects.replicatedJob(id, scenario.random().nextInt(4), scenario.random().nextInt(9)));
  }

  @Property(tries = 150)
  @Tag("convergence")
  void globalJobs(@ForAll long seed) {
    converges(seed, TestObjects::globalJob);
  }

  private void converges(long seed, Function<String, Service> mode) {
    scenario = new RandomHistory(seed);
    changes = new RandomChanges(scenario.random());
    rig = scenario.rig();
    made = 0;
    scenario.live(() -> wish(mode), this::assertNotTooMany);
    scenario.services().forEach(this::assertDone);
    scenario.assertStill();
    scenario.assertAnotherLeaderFindsNothing();
  }

  private void wish(Function<String, Service> mode) {
    switch (scenario.random().nextInt(4)) {
      case 0 -> {
        if (scenario.services().size() < JOBS) {
          // With a restart window, attempts are allowed again later, and the test does not wait for that.
          rig.create(TestObjects.withRestart(mode.apply("j" + made++), changes.restart().clearWindow()));
        }
      }
      case 1 -> scenario.anyOf(scenario.services(), job -> rig.update(Table.SERVICE, job.getId(), TestObjects::again));
      default -> scenario.anyOf(scenario.tasks(), this::deleteIfMeant);
    }
  }

  /**
   * Deletes tasks with the desired state REMOVE, as the reaper does, and others unless they show how often their slot was
   * tried.
   */
  private void deleteIfMeant(Task task) {
    boolean mayGo = TaskStates.removable(task) || TaskStates.wanted(task) && scenario.oneIn(8);
    boolean showsAttempts = task.getSpec().getRestart().getMaxAttempts() > 0 && rig.view()
        .get(Table.SERVICE, task.getServiceId()).filter(job -> counted(job).contains(task)).isPresent();
    if (mayGo && !showsAttempts) {
      scenario.delete(task);
    }
  }

  private List<Task> counted(Service job) {
    return scenario.tasks().stream().filter(task -> task.getServiceId().equals(job.getId())
        && task.getJobIteration().equals(job.getJobStatus().getJobIteration())).toList();
  }

  private void assertNotTooMany(Service job) {
    List<Task> live =
        counted(job).stream().filter(task -> TaskStates.wanted(task) && !TaskStates.completed(task)).toList();
    if (ServiceMode.of(job) == ServiceMode.GLOBAL_JOB) {
      assertThat(live).extracting(Task::getNodeId).doesNotHaveDuplicates();
    } else {
      assertThat(live).hasSizeLessThanOrEqualTo((int) job.getSpec().getReplicatedJob().getMaxConcurrent())
          .extracting(Task::getSlot).doesNotHaveDuplicates()
          .allMatch(slot -> slot < job.getSpec().getReplicatedJob().getTotalCompletions());
    }
  }

  private void assertDone(Service job) {
    List<Task> counted = counted(job);
    assertThat(counted).as("nothing lives on")
        .noneMatch(task -> TaskStates.wanted(task) && !TaskStates.completed(task));
    assertThat(scenario.tasks()).filteredOn(task -> task.getServiceId().equals(job.getId())).as("older iterations go")
        .allMatch(task -> TaskStates.leaving(task) || counted.contains(task));
    List<Task> settled = counted.stream().filter(this::settles).toList();
    if (ServiceMode.of(job) == ServiceMode.GLOBAL_JOB) {
      assertThat(settled).extracting(Task::getNodeId).containsAll(RandomHistory.NODES);
      return;
    }
    Set<Long> slots = settled.stream().map(Task::getSlot).collect(Collectors.toCollection(TreeSet::new));
    long total = job.getSpec().getReplicatedJob().getMaxConcurrent() == 0
        ? slots.size() : job.getSpec().getReplicatedJob().getTotalCompletions();
    assertThat(slots).containsExactlyElementsOf(LongStream.range(0, total).boxed().toList());
  }

  /** Whether the task completed, or was the last allowed attempt: it failed, or was shut down with its node. */
  private boolean settles(Task task) {
    boolean completed = TaskStates.completed(task);
    boolean last = !TaskStates.wanted(task) && FinalState.mayStayEnded(task.getSpec().getRestart(), completed);
    return (completed || last) && !TaskStates.leaving(task);
  }
}
