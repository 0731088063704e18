package io.swarmd.orchestrator.schedule;

import io.swarmd.api.Service;
import io.swarmd.store.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Detects a program such as swarm-cronjob: managers act on its labels unless it runs as a service itself. Only
 * {@link #isChangedBy} may be called from another thread than the loop's.
 */
public final class ThirdPartyController {

  private final Predicate<Service> runsHelper;
  private final Predicate<Service> hasLabels;
  /** Ids of services. */
  private final Set<String> helpers = new HashSet<>();
  private final Set<String> labelled = new TreeSet<>();

  public ThirdPartyController(Predicate<Service> runsHelper, Predicate<Service> hasLabels) {
    this.runsHelper = runsHelper;
    this.hasLabels = hasLabels;
  }

  public boolean isRunning() {
    return !helpers.isEmpty();
  }

  /** Whether the change affects the third-party program, or a service with its labels. */
  public boolean isChangedBy(Change<?> change) {
    return change.wasOrIs(Service.class, hasLabels) || change.wasOrIs(Service.class, runsHelper);
  }

  /** Applies a service change. Returns the ids of the labelled services if it added or removed the program. */
  public List<String> update(Change<?> change) {
    boolean ran = isRunning();
    track(helpers, runsHelper, change);
    track(labelled, hasLabels, change);
    return ran == isRunning() ? List.of() : List.copyOf(labelled);
  }

  private static void track(Set<String> ids, Predicate<Service> belongs, Change<?> change) {
    if (!(change instanceof Change.Deleted<?>) && belongs.test((Service) change.object())) {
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
