package io.swarmd.swarmd.repair;

import io.swarmd.loop.EventLoop;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.node.ManagerCondition.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks a store from its failure until its manager runs again, and limits the repairs. Changed on one loop. */
public final class StoreRecovery {
  /** How long a repair is reported. */
  public static final Duration REPORT_PERIOD = Duration.ofHours(1);

  private static final Logger log = LoggerFactory.getLogger(StoreRecovery.class);
  /** In one report period. Each repair keeps the old files, so a disk that keeps failing would fill up. */
  private static final int MAX_REPAIRS = 3;

  private final EventLoop loop;
  private final Repairs repairs;
  private volatile Optional<ManagerCondition> condition = Optional.empty();
  private volatile Runnable listener = () -> { };
  private String result = "";
  private int recentRepairs;
  private boolean isRepairing;

  public StoreRecovery(EventLoop loop, Repairs repairs) {
    this.loop = loop;
    this.repairs = repairs;
    repairs.load().filter(saved -> saved.age().compareTo(REPORT_PERIOD) < 0)
        .ifPresent(saved -> loop.execute(() -> report(saved.result(), REPORT_PERIOD.minus(saved.age()))));
  }

  public Optional<ManagerCondition> condition() {
    return condition;
  }

  /** The manager cannot run. A lasting reason is logged once. */
  public void stopped(Kind kind, String reason) {
    Optional<ManagerCondition> next = Optional.of(new ManagerCondition(kind, reason));
    if (!next.equals(condition)) {
      log.error("{}; tasks keep running", reason);
    }
    set(next);
  }

  /** Whether the manager has not been a member since its store failed. */
  public boolean isPending() {
    return condition.isPresent() && !is(Kind.REPAIRED);
  }

  /** Returns whether the manager can start again, with a store from its own files. */
  public boolean rebuild(IOException fault) throws IOException {
    return mayRepair(fault) && begin(repairs.rebuild(fault), fault);
  }

  /** Returns whether the manager can start again, to join with an empty store. */
  public boolean rejoin(IOException fault) throws IOException {
    return mayRepair(fault) && begin(repairs.rejoin(fault), fault);
  }

  /** See {@link Repairs#interrupted}. */
  public Optional<IOException> interrupted() {
    return repairs.interrupted();
  }

  private boolean mayRepair(IOException fault) {
    if (recentRepairs >= MAX_REPAIRS) {
      stopped(Kind.DISK_FAILURE, "the manager is stopped for up to an hour, as its store keeps failing: " + fault.getMessage());
    }
    return recentRepairs < MAX_REPAIRS;
  }

  private boolean begin(Optional<String> action, IOException fault) {
    if (action.isEmpty()) {
      stopped(Kind.DAMAGED, "the manager is stopped until a majority of managers can repair its store: " + fault.getMessage()
          + "; if too few are intact, start an intact one once with --force-new-cluster (docs/operate/recovery.md)");
      return false;
    }
    report(action.get() + ": " + fault.getMessage(), REPORT_PERIOD);
    try {
      repairs.save(result);
    } catch (IOException failure) {
      log.info("the repair will not be reported after a restart: {}", failure.toString());
    }
    isRepairing = true;
    set(Optional.of(new ManagerCondition(Kind.REPAIRING, "the manager's store is being " + result)));
    return true;
  }

  private void report(String description, Duration period) {
    result = description;
    recentRepairs++;
    loop.schedule(period, this::expireRepair);
  }

  private void expireRepair() {
    recentRepairs--;
    if (recentRepairs == 0 && is(Kind.REPAIRED)) {
      clear();
    }
  }

  /** The manager is a member. */
  public void joined() {
    if (isRepairing) {
      isRepairing = false;
      log.warn("the manager's store was {}", result);
    }
    set(Optional.of(new ManagerCondition(Kind.REPAIRED, "the manager's store was " + result)).filter(_ -> recentRepairs > 0));
  }

  public void clear() {
    set(Optional.empty());
  }

  public void onChange(Runnable changed) {
    listener = changed;
  }

  private void set(Optional<ManagerCondition> next) {
    if (!next.equals(condition)) {
      condition = next;
      listener.run();
    }
  }

  private boolean is(Kind kind) {
    return condition.filter(current -> current.kind() == kind).isPresent();
  }
}
