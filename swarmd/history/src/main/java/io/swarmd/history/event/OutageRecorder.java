package io.swarmd.history.event;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.history.segment.SegmentCopier;
import io.swarmd.leader.StatusSource;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.history.EventType;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Records what is not in the store: changes of status, new leaders, and times without one. Used on one loop. */
public final class OutageRecorder {

  private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

  /** Longer than an election. */
  private static final Duration LEADERLESS_DELAY = Duration.ofSeconds(10);

  private final Environment environment;
  private final EventLoop loop;
  private final Store store;
  private final ManagerGroup managers;
  private final StatusSource statuses;
  private final EventJournal journal;
  private final SegmentCopier copier;
  private final String nodeId;
  private final Throttle periodic;

  /** Present while this manager leads. */
  private Optional<StatusEvents> problems = Optional.empty();
  private Optional<Long> recordedLeaderlessSince = Optional.empty();
  private boolean hasSeenLeader;
  private boolean scheduled;

  public OutageRecorder(ManagerContext manager, String nodeId, EventLoop loop, StatusSource statuses, EventJournal journal,
      SegmentCopier copier) {
    this.environment = manager.environment();
    this.store = manager.store();
    this.managers = manager.managers();
    this.nodeId = nodeId;
    this.loop = loop;
    this.statuses = statuses;
    this.journal = journal;
    this.copier = copier;
    this.periodic = new Throttle(environment::monotonicNanos);
  }

  public void start() {
    managers.onChange(() -> loop.execute(this::checkSoon));
    store.onLeadership(loop, term -> {
      problems = Optional.empty();
      if (term.isEmpty()) {
        return;
      }
      // The first leader of a new swarm has no name yet, and replaces nobody.
      if (store.view().get(Table.NODE, nodeId).filter(Node::hasDescription).isPresent()) {
        add(self().event(EventType.NODE, Level.OK, "became the leader"), environment.now());
      }
      var _ = copier.copyFrom(_ -> true).thenRun(() -> {
        if (store.leading().equals(term)) {
          problems = Optional.of(new StatusEvents(journal.latestOfEachStatus()));
        }
      });
    });
  }

  public void checkSoon() {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(BATCH_DELAY, () -> {
        scheduled = false;
        check();
      });
    }
  }

  /** A service that changes is evaluated with all its tasks, which takes seconds if it has a million. */
  public void checkPeriodically() {
    periodic.runOrSkip(this::check);
    statuses.forgetOutdated();
  }

  private void check() {
    checkLeader();
    Instant now = environment.now();
    problems.ifPresent(known -> known.update(statuses.current(), store.view(), now).forEach(event -> add(event, now)));
    if (store.leading().isEmpty()) {
      // The leader checks after the same changes. Only it has the result, and it may be the next to fail.
      loop.schedule(BATCH_DELAY, () -> {
        var _ = copier.copyFrom(ManagerGroup.Member::leader);
      });
    }
  }

  private void checkLeader() {
    Optional<Long> since = managers.leaderlessSinceNanos();
    if (since.isEmpty()) {
      // A manager cannot know for how long the swarm had no leader before it started.
      String before = hasSeenLeader ? "" : ", counted from its start";
      recordedLeaderlessSince.map(nanos -> "has a leader again" + EventSubject.after(elapsed(nanos).toSeconds()) + before)
          .ifPresent(text -> add(self().event(EventType.OUTAGE, Level.OK, text), environment.now()));
      recordedLeaderlessSince = since;
      hasSeenLeader = true;
    } else if (recordedLeaderlessSince.isEmpty() && managers.members().size() > 1) {
      Duration lasted = elapsed(since.get());
      if (lasted.compareTo(LEADERLESS_DELAY) < 0) {
        checkSoon();
      } else {
        recordedLeaderlessSince = since;
        add(self().event(EventType.OUTAGE, Level.CRITICAL, "has no leader: quorum is lost, or this manager is cut off"),
            environment.now().minus(lasted));
      }
    }
  }

  private Duration elapsed(long sinceNanos) {
    return Duration.ofNanos(environment.monotonicNanos() - sinceNanos);
  }

  /** After a start without a quorum, the store may not have this node yet. */
  private EventSubject self() {
    String name = store.view().get(Table.NODE, nodeId).filter(Node::hasDescription).map(NodeName::of)
        .or(() -> journal.lastNameOfNode(nodeId)).orElse(nodeId);
    return new EventSubject(EventSubject.NODE, name, "", nodeId);
  }

  private void add(StoredEvent.Builder event, Instant at) {
    event.getEventBuilder().setAt(WireTime.timestamp(at));
    journal.add(event.setKey(environment.random().nextLong()).build());
  }
}
