package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Watches the stores of all managers and checks each committed change once, from the first store that has it. The simulated log
 * itself checks that all stores have the same state after each entry.
 */
public final class CommitCheck {

  private final EventLoop loop;
  private final TaskRules tasks;
  private final PlacementRules placements;
  private final TeamRules teams;
  private final UpdateRules updates;
  private final JobRules jobs;
  private final MoveRules moves;
  private final OwnedResources claims;
  private final ClusterRules cluster;
  private final TunnelRules tunnels;
  private final StartOrderRules startOrder;
  private final ConfigRules configs;
  private final VersionRules versions;
  private final RolloutRules rollouts;
  private final ScheduleRules schedules;
  private final StickyRules sticky;
  private final Violations violations;
  private final Trace trace;
  private final List<Consumer<Change.Updated<Service>>> changesByManagers = new ArrayList<>();
  private StoreView latest;
  private long checked;

  public CommitCheck(EventLoop loop, WriteAttribution writers, Violations violations, Trace trace) {
    this.loop = loop;
    this.tasks = new TaskRules(writers, violations);
    this.placements = new PlacementRules(violations);
    this.updates = new UpdateRules(violations, change -> changesByManagers.forEach(listener -> listener.accept(change)));
    this.teams = new TeamRules(violations);
    this.jobs = new JobRules(violations);
    this.moves = new MoveRules(violations);
    this.claims = new OwnedResources(violations);
    this.cluster = new ClusterRules(writers, violations);
    this.tunnels = new TunnelRules(violations);
    this.startOrder = new StartOrderRules(violations);
    this.configs = new ConfigRules(violations);
    this.rollouts = new RolloutRules(violations);
    this.versions = new VersionRules(violations);
    this.schedules = new ScheduleRules(violations);
    this.sticky = new StickyRules(violations);
    this.violations = violations;
    this.trace = trace;
  }

  /** Sets a listener for specs that managers change by themselves. */
  public void onChangeByManagers(Consumer<Change.Updated<Service>> listener) {
    changesByManagers.add(listener);
  }

  public void watch(Store store) {
    Subscription subscription = store.watch(loop, new Subscription.Watcher() {
      @Override
      public void onChanges(ChangeSet committed) {
        take(committed);
      }

      @Override
      public void onResync(StoreView view) {
        jumped(view);
      }
    });
    loop.execute(() -> jumped(subscription.start()));
  }

  private void take(ChangeSet committed) {
    if (committed.version() == checked + 1) {
      trace.show(committed);
      tasks.check(committed);
      placements.check(committed);
      teams.check(committed);
      updates.check(committed);
      jobs.check(committed);
      moves.check(committed);
      sticky.check(committed);
      claims.check(committed);
      cluster.check(committed);
      tunnels.check(committed);
      startOrder.check(committed);
      configs.check(committed);
      versions.check(committed);
      rollouts.check(committed);
      schedules.check(committed);
      checked = committed.version();
      latest = committed.after();
    } else if (committed.version() > checked + 1) {
      jumped(committed.after());
    }
  }

  /** Handles a new state without its changes: only rules that compare two states are checked. */
  private void jumped(StoreView view) {
    if (view.version() <= checked) {
      return;
    }
    if (latest != null) {
      view.all(Table.TASK).forEach(task -> latest.get(Table.TASK, task.getId()).ifPresent(old -> {
        if (task.getStatus().getStateValue() < old.getStatus().getStateValue()
            || task.getDesiredStateValue() < old.getDesiredStateValue()) {
          violations.add("a state went down from " + TaskRules.describe(old) + " to " + TaskRules.describe(task));
        }
      }));
      updates.missed(latest, view);
    }
    versions.check(view);
    claims.rebuild(view);
    moves.forget();
    sticky.reset();
    rollouts.reset(view);
    startOrder.reset(view);
    checked = view.version();
    latest = view;
  }

  /** The state after the last checked change. */
  public Optional<StoreView> latest() {
    return Optional.ofNullable(latest);
  }

  /** The owners of addresses and ports after the last checked change. */
  public OwnedResources claims() {
    return claims;
  }

  /** The rules for certificates, the root and network keys. */
  public ClusterRules cluster() {
    return cluster;
  }

  /** The rules for the data of sticky slots. */
  public StickyRules sticky() {
    return sticky;
  }

  /** The number of checked transactions. */
  public long version() {
    return checked;
  }
}
