package io.swarmd.simulation.data;

import io.swarmd.api.Task;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.loop.Environment;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.check.Violations;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Checks that each task starts alone, on the latest data of its application or on what the operator chose. Every write gives a
 * volume a number that no other has. An empty volume has 0, and one whose files were deleted has a negative number.
 */
final class DataLedger implements Observer {
  /**
   * The operator's decision to go on with other data.
   *
   * @param node empty for any
   */
  record Choice(String node, Instant at) {}

  private final Environment environment;
  private final Function<String, SlotData> disks;
  private final Violations violations;
  private final Map<App, Long> latest = new EnumMap<>(App.class);
  private final Map<App, Choice> open = new EnumMap<>(App.class);
  private final Map<App, Instant> lastChoice = new EnumMap<>(App.class);
  /** What restores have swapped in, by their ids, until the leader reports their outcome. */
  private final Map<String, Long> swapped = new HashMap<>();
  private final Set<App> idleSinceSwarmRestore = EnumSet.noneOf(App.class);
  private final Map<String, String> writers = new HashMap<>();
  private long writes;

  DataLedger(Environment environment, Function<String, SlotData> disks, Violations violations) {
    this.environment = environment;
    this.disks = disks;
    this.violations = violations;
  }

  long latest(App app) {
    return latest.getOrDefault(app, 0L);
  }

  Optional<String> nodeWithLatest(App app) {
    return DataSwarm.NODES.stream().filter(node -> hasLatest(app, node)).findFirst();
  }

  boolean hasLatest(App app, String node) {
    return Objects.equals(disks.apply(node).all().get(app.volume()), latest(app));
  }

  /** @param call returns whether the managers accepted the choice; a task may start before it does */
  void choose(App app, String node, BooleanSupplier call) {
    Optional<Choice> before = Optional.ofNullable(open.put(app, new Choice(node, environment.now())));
    if (call.getAsBoolean()) {
      lastChoice.put(app, environment.now());
    } else {
      before.ifPresentOrElse(choice -> open.put(app, choice), () -> open.remove(app));
    }
  }

  Map<App, Choice> openChoices() {
    return Map.copyOf(open);
  }

  /** @param choices those that were open when the backup was taken */
  void swarmRestored(Map<App, Choice> choices) {
    choices.forEach((app, _) -> open.put(app, new Choice("", environment.now())));
    idleSinceSwarmRestore.addAll(List.of(App.values()));
  }

  void swapped(String run, long content) {
    swapped.put(run, content);
  }

  /** The application deletes its own files. */
  void wipe(App app, String node) {
    latest.put(app, -++writes);
    disks.apply(node).put(app.volume(), latest(app));
  }

  @Override
  public void managerStarted(Store store) {
    store.watch(environment.newLoop("data-ledger"), new Subscription.Watcher() {
      @Override
      public Collection<Table<?>> kinds() {
        return List.of(Table.RESOURCE);
      }

      @Override
      public void onChanges(ChangeSet changes) {
        onResync(changes.after());
      }

      @Override
      public void onResync(StoreView view) {
        BackedUpVolumes.state(App.DATABASE.volume(), view).map(VolumeBackupState::getLastRestore)
            .ifPresent(DataLedger.this::reported);
      }
    });
  }

  /** After a success tasks must get the restored data, and after a failure they must not. */
  private void reported(VolumeRun restore) {
    if (swapped.containsKey(restore.getId()) && !restore.getOutcomeUnknown()) {
      long content = swapped.remove(restore.getId());
      if (restore.getError().isEmpty()) {
        latest.put(App.DATABASE, content);
        lastChoice.put(App.DATABASE, environment.now());
      }
    }
  }

  @Override
  public void taskStarts(Task task, String nodeId) {
    App app = App.of(task.getSpec());
    if (Homes.mountedBy(task).isEmpty() && latest(app) != 0) {
      violation(app + " starts on a new anonymous volume");
    }
    String other = writers.put(app + nodeId, TaskName.of(task));
    if (other != null && app == App.DATABASE) {
      violation(app + " has two writers on " + nodeId + " at " + environment.now() + ": " + other + " and " + TaskName.of(task));
    }
  }

  @Override
  public void taskEnds(Task task, String nodeId) {
    writers.remove(App.of(task.getSpec()) + nodeId, TaskName.of(task));
  }

  @Override
  public void volumeWritten(Task task, String volume, String nodeId, long found, boolean starts) {
    App app = App.of(task.getSpec());
    Instant created = WireTime.instant(task.getMeta().getCreatedAt());
    long written = found < 0 ? -++writes : ++writes;
    disks.apply(nodeId).put(volume, found);
    if (found == latest(app) || (starts && isExcused(app, nodeId, found))) {
      latest.put(app, written);
      if (starts) {
        idleSinceSwarmRestore.remove(app);
        open.computeIfPresent(app, (_, choice) -> created.isAfter(choice.at()) ? null : choice);
      }
    } else if (starts && !isCutOffFromChoice(app, task)) {
      violation(app + " starts on " + (found == 0 ? "empty" : "outdated") + " data on " + nodeId + " at " + environment.now());
    }
    disks.apply(nodeId).put(volume, written);
  }

  /** A restored swarm cannot know of data that was written after its backup and has been deleted. */
  private boolean isExcused(App app, String nodeId, long found) {
    return (open.containsKey(app) && isChosen(app, open.get(app).node(), nodeId, found))
        || (app == App.DATABASE && swapped.values().remove(found))
        || (idleSinceSwarmRestore.contains(app) && nodeWithLatest(app).isEmpty());
  }

  /** The chosen copy may have moved since. */
  private boolean isChosen(App app, String chosenNode, String nodeId, long found) {
    return List.of("", nodeId).contains(chosenNode) || disks.apply(chosenNode).all().getOrDefault(app.volume(), 0L) == found;
  }

  /** A node that was lost when the operator took the home from it goes on with its tasks until it hears from a manager. */
  private boolean isCutOffFromChoice(App app, Task task) {
    return WireTime.instant(task.getMeta().getUpdatedAt()).isBefore(lastChoice.getOrDefault(app, Instant.MIN));
  }

  @Override
  public void violation(String description) {
    violations.add(description);
  }
}
