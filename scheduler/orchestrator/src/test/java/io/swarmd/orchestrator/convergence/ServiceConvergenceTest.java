package io.swarmd.orchestrator.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Runs random histories of services with all failure actions and restart conditions. Once the faults stop, every service
 * reaches the state it asks for, and then nothing more is written.
 */
@Tag("longer")
class ServiceConvergenceTest {

  private static final int SERVICES = 3;

  private RandomHistory scenario;
  private RandomChanges changes;
  private LoopRig rig;
  private int made;

  @Property(tries = 150)
  @Tag("convergence")
  void replicatedServices(@ForAll long seed) {
    converges(seed, id -> TestObjects.replicated(id, changes.replicas()));
  }

  @Property(tries = 150)
  @Tag("convergence")
  void globalServices(@ForAll long seed) {
    converges(seed, TestObjects::global);
  }

  private void converges(long seed, Function<String, Service> mode) {
    scenario = new RandomHistory(seed);
    changes = new RandomChanges(scenario.random());
    rig = scenario.rig();
    made = 0;
    scenario.live(() -> wish(mode), this::assertNotTooMany);
    scenario.services().forEach(service -> new FinalState(rig, service).check());
    assertThat(scenario.tasks()).filteredOn(TaskStates::wanted)
        .allMatch(task -> rig.view().get(Table.SERVICE, task.getServiceId()).isPresent());
    scenario.assertStill();
    if (scenario.tasks().stream().allMatch(task -> task.getSpec().getRestart().getMaxAttempts() == 0)) {
      // A new leader counts only the attempts of one spec version (orchestration sheet, 8), possibly fewer.
      scenario.assertAnotherLeaderFindsNothing();
    }
  }

  private void wish(Function<String, Service> mode) {
    switch (scenario.random().nextInt(6)) {
      case 0 -> {
        if (scenario.services().size() < SERVICES) {
          rig.create(changes.of(mode.apply("s" + made++)));
        }
      }
      case 1, 2, 3 -> scenario.anyOf(scenario.services(),
          service -> rig.update(Table.SERVICE, service.getId(), changes::change));
      case 4 -> scenario.anyOf(scenario.tasks(), this::deleteIfMeant);
      default -> scenario.anyOf(scenario.services(), service -> {
        if (scenario.oneIn(3)) {
          rig.write(tx -> tx.delete(Table.SERVICE, service.getId()));
        }
      });
    }
  }

  /**
   * Deletes tasks with the desired state REMOVE, and history with a successor in the slot, as the reaper does. Users may delete
   * live tasks too: replicated services replace them if the restart policy allows it, global ones only at the next reconcile.
   * Tasks that show a new leader how often a slot was tried are never deleted.
   */
  private void deleteIfMeant(Task task) {
    RestartPolicy policy = task.getSpec().getRestart();
    boolean byHand = scenario.oneIn(4) && TaskStates.wanted(task) && task.getSlot() != 0
        && policy.getCondition() == RestartCondition.ANY;
    boolean history = TaskStates.terminal(task) && !TaskStates.wanted(task) && rig.view().find(Index.TASK_BY_SLOT,
        Index.slotKey(task.getServiceId(), task.getSlot(), task.getSlot() == 0 ? task.getNodeId() : "")).stream()
        .anyMatch(TaskStates::wanted);
    boolean showsAttempts = policy.getMaxAttempts() > 0;
    if (TaskStates.removable(task) || !showsAttempts && (history || byHand)) {
      scenario.delete(task);
    }
  }

  /** Checks that a slot has two tasks that should run only during an update or a move. */
  private void assertNotTooMany(Service service) {
    if (!service.hasPreviousSpec() && !service.hasUpdateStatus() && !ServiceOption.REBALANCE.isOn(service.getSpec())) {
      assertThat(rig.wanted(service.getId())).extracting(Slot::of).doesNotHaveDuplicates();
    }
  }
}
