package io.swarmd.swarmd.migration;

import io.swarmd.loop.EventLoop;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Outcome;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.release.SwarmRelease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the store's migrations on the leader, each once the swarm has its release (docs/internals/migrations.md). */
public final class StoreMigrator {

  private static final Logger log = LoggerFactory.getLogger(StoreMigrator.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final Store store;
  private final EventLoop loop;
  private final List<StoreMigration> migrations;

  /** @param loop the caller closes it */
  public StoreMigrator(Store store, EventLoop loop, List<StoreMigration> migrations) {
    this.store = store;
    this.loop = loop;
    this.migrations = List.copyOf(migrations);
  }

  /**
   * Runs the migrations that are due. The future fails if this manager stops leading. It also completes if a migration cannot
   * finish, because a leader without its loops would restart no task; the next leader tries again.
   */
  public CompletableFuture<Void> migrate() {
    Run run = new Run(store.leading());
    loop.execute(run::step);
    return run.end;
  }

  /** Runs the remaining migrations when the swarm's release is raised, until the result is closed. */
  public AutoCloseable followRelease() {
    Subscription watch = store.watch(loop, new ReleaseWatcher());
    migrate(); // the release may have been raised before the watch began
    return watch;
  }

  private Optional<StoreMigration> next(StoreView view) {
    return migrations.stream().filter(migration -> !MigrationRecord.isFinished(view, migration)).findFirst();
  }

  /** The migrations of one term. Runs may overlap, as each unit names the version that it replaces. */
  private final class Run {

    private final Optional<Long> term;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    Run(Optional<Long> term) {
      this.term = term;
    }

    void step() {
      if (term.isEmpty() || !term.equals(store.leading())) {
        end.completeExceptionally(new IllegalStateException("this manager no longer leads"));
        return;
      }
      StoreView view = store.view();
      next(view).ifPresentOrElse(migration -> advance(migration, view), () -> end.complete(null));
    }

    /** A migration is finished only when a new scan finds nothing. */
    private void advance(StoreMigration migration, StoreView view) {
      boolean isDue = !SwarmRelease.of(view).isBefore(migration.release());
      List<Unit> units;
      try {
        units = isDue ? migration.units(view) : migration.interimUnits(view);
      } catch (RuntimeException failure) {
        giveUp(migration, failure.toString());
        return;
      }
      if (units.isEmpty() && !isDue) {
        end.complete(null);
      } else if (units.isEmpty()) {
        propose(migration, List.of(MigrationRecord.finishing(view, migration)));
      } else {
        log.info("migration {} changes {} objects", migration.name(), units.size());
        propose(migration, units);
      }
    }

    private void propose(StoreMigration migration, List<Unit> units) {
      List<Outcome> outcomes = new ArrayList<>();
      store.propose(term.orElseThrow(), units, loop, (_, outcome) -> {
        outcomes.add(outcome);
        if (outcomes.size() == units.size()) {
          continueAfter(migration, outcomes);
        }
      });
    }

    private void continueAfter(StoreMigration migration, List<Outcome> outcomes) {
      for (Outcome outcome : outcomes) {
        if (outcome instanceof Outcome.Refused refused) {
          giveUp(migration, refused.text());
          return;
        }
      }
      if (outcomes.stream().allMatch(Outcome.Committed.class::isInstance)) {
        step();
      } else {
        loop.schedule(RETRY_PAUSE, this::step);
      }
    }

    private void giveUp(StoreMigration migration, String reason) {
      log.error("migration {} cannot finish, so it and later ones wait for the next leader: {}", migration.name(), reason);
      end.complete(null);
    }
  }

  private final class ReleaseWatcher implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.EXTENSION);
    }

    @Override
    public boolean isWokenBy(Change<?> change, StoreView after) {
      return change.id().equals(SwarmRelease.ID);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      migrate();
    }

    @Override
    public void onResync(StoreView view) {
      migrate();
    }
  }
}
