package io.swarmd.history.event;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.history.segment.SegmentCopier;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.access.AuditNote;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Records the events of committed changes. The leader writes them at once. A follower holds them back, and writes only those that
 * it cannot copy from another manager: the leader may have crashed, have a full disk, or be of an earlier release.
 */
public final class ChangeRecorder implements Subscription.Watcher {

  private static final Duration HOLD_TIME = Duration.ofSeconds(2);

  /** The first changes that a manager sees may be replayed, and it cannot tell when their removals happened. */
  private static final Duration REPLAY_TIME = Duration.ofSeconds(10);
  private static final int MAX_HELD_EVENTS = 10_000;

  private final Environment environment;
  private final EventLoop loop;
  private final Store store;
  private final EventJournal journal;
  private final SegmentCopier copier;
  private final RecentAuthors authors;
  private final Runnable onPossibleOutage;
  private final List<Held> held = new ArrayList<>();

  /** @param earliest no manager has recorded it with an earlier time */
  private record Held(StoredEvent event, Instant earliest) {}

  /** The changes after this version are this leader's own, so nobody has recorded them. */
  private long ledFromVersion = Long.MAX_VALUE;
  private OptionalLong firstChangeNanos = OptionalLong.empty();

  public ChangeRecorder(Environment environment, EventLoop loop, Store store, EventJournal journal, SegmentCopier copier,
      RecentAuthors authors, Runnable onPossibleOutage) {
    this.environment = environment;
    this.loop = loop;
    this.store = store;
    this.journal = journal;
    this.copier = copier;
    this.authors = authors;
    this.onPossibleOutage = onPossibleOutage;
  }

  public void start() {
    store.watch(loop, this);
    store.onLeadership(loop, term -> ledFromVersion = term.isPresent() ? store.view().version() : Long.MAX_VALUE);
  }

  /** Extensions carry the author, if there is an access policy. */
  @Override
  public Collection<Table<?>> kinds() {
    return List.of(Table.SERVICE, Table.TASK, Table.NODE, Table.RESOURCE, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return ChangeEvents.mayHaveEvents(change);
  }

  @Override
  public void onChanges(ChangeSet transaction) {
    if (firstChangeNanos.isEmpty()) {
      firstChangeNanos = OptionalLong.of(environment.monotonicNanos());
    }
    String user = authors.userOf(transaction);
    for (Change<?> change : transaction.changes()) {
      if (ChangeEvents.mayHaveEvents(change)) {
        record(change, transaction, user);
      }
    }
  }

  private <T extends Message> void record(Change<T> change, ChangeSet transaction, String user) {
    Optional<Instant> noted = AuditNote.of(transaction).map(AuditNote::at);
    boolean isTimeUnknown = change instanceof Change.Deleted && user.isEmpty()
        && environment.monotonicNanos() - firstChangeNanos.orElseThrow() < REPLAY_TIME.toNanos();
    for (StoredEvent event : ChangeEvents.of(change, transaction, user, noted.orElseGet(environment::now))) {
      if (transaction.version() > ledFromVersion) {
        journal.add(event, loop);
      } else if (!isTimeUnknown) {
        hold(new Held(event, WireTime.instant(change.table().meta(change.object()).getUpdatedAt())));
      }
    }
    if (change.table() == Table.TASK || change.wasOrIs(Node.class, ChangeRecorder::isUnavailable)) {
      onPossibleOutage.run();
    }
  }

  /** Other changes of nodes, such as joins, can wait for the periodic check. */
  private static boolean isUnavailable(Node node) {
    return NodeFitness.down(node) || node.getSpec().getAvailability() != NodeSpec.Availability.ACTIVE;
  }

  /** The other managers have recorded what was skipped. */
  @Override
  public void onResync(StoreView view) {
    onPossibleOutage.run();
  }

  private void hold(Held event) {
    if (held.isEmpty()) {
      scheduleRelease();
    }
    if (held.size() < MAX_HELD_EVENTS) {
      held.add(event);
    }
  }

  /** The random delay makes it unlikely that two followers write the same event. Queries would show it once. */
  private void scheduleRelease() {
    loop.schedule(HOLD_TIME.plusMillis(environment.random().nextLong(HOLD_TIME.toMillis())), () -> {
      int count = held.size();
      // The leader needs a moment for the latest ones.
      loop.schedule(HOLD_TIME.dividedBy(2), () -> {
        var _ = copier.copyFrom(_ -> true).thenRun(() -> release(held.subList(0, count)));
      });
    });
  }

  private void release(List<Held> due) {
    Instant earliest = due.stream().map(Held::earliest).min(Comparator.naturalOrder()).orElseThrow();
    journal.addMissing(due.stream().map(Held::event).toList(), earliest, environment.now());
    due.clear();
    if (!held.isEmpty()) {
      scheduleRelease();
    }
  }
}
