package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.store.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Detects a program such as swarm-cronjob: managers act on its labels unless it runs itself. Only
 * {@link #isChangedBy} may be called from another thread than the loop's.
 */
public final class ThirdPartyController {

  private final ThirdPartyProgram program;
  private final Predicate<Service> hasLabels;
  /** Ids of the services and nodes that run it. */
  private final Set<String> helpers = new HashSet<>();
  /** Ids of services. */
  private final Set<String> labelled = new TreeSet<>();

  public ThirdPartyController(ThirdPartyProgram program, Predicate<Service> hasLabels) {
    this.program = program;
    this.hasLabels = hasLabels;
  }

  public boolean isRunning() {
    return !helpers.isEmpty();
  }

  /** Whether the change affects the third-party program, or a service with its labels. */
  public boolean isChangedBy(Change<?> change) {
    return change.wasOrIs(Service.class, hasLabels) || change.wasOrIs(Service.class, program::runsAs)
        || change.wasOrIs(Node.class, program::runsOn);
  }

  /** Applies a change of a service or node. Returns the ids of the labelled services if it added or removed the program. */
  public List<String> update(Change<?> change) {
    boolean ran = isRunning();
    if (change.object() instanceof Service service) {
      track(helpers, program.runsAs(service), change);
      track(labelled, hasLabels.test(service), change);
    } else if (change.object() instanceof Node node) {
      track(helpers, program.runsOn(node), change);
    }
    return ran == isRunning() ? List.of() : List.copyOf(labelled);
  }

  private static void track(Set<String> ids, boolean belongs, Change<?> change) {
    if (!(change instanceof Change.Deleted<?>) && belongs) {
      ids.add(change.id());
    } else {
      ids.remove(change.id());
    }
  }

  public void clear() {
    helpers.clear();
    labelled.clear();
  }
}
