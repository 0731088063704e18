package io.swarmd.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.state.Samples;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import io.swarmd.testtools.ObjectGraph;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FeedTest {

  private static final int BOUND = 10;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final EventLoop loop = environment.newLoop("watcher");
  private final List<String> events = new ArrayList<>();
  private StoreState state = StoreState.EMPTY;
  private final Feed feed = new Feed(state, BOUND, 64 << 10);

  private final Subscription.Watcher watcher = new Subscription.Watcher() {
    @Override
    public void onChanges(ChangeSet changes) {
      events.add("set " + changes.version());
    }

    @Override
    public void onResync(StoreView view) {
      events.add("resync at " + view.version());
    }
  };

  private void publish(int sets) {
    for (int i = 0; i < sets; i++) {
      StateTransaction transaction = new StateTransaction(state, Instant.EPOCH);
      transaction.create(Table.SERVICE, Samples.service("s" + state.version(), "name" + state.version()));
      state = transaction.result();
      feed.publish(state, List.of(new ChangeSet(state.version(), transaction.changes(), state)));
    }
  }

  @Test
  void aWatchStartsWhereItsViewEnds() {
    publish(2);
    Subscription watch = feed.watch(loop, watcher);
    publish(2);
    environment.runDue();
    assertThat(watch.start().version()).isEqualTo(2);
    assertThat(events).containsExactly("set 3", "set 4");
  }

  @Test
  @Tag("scheduling-103")
  @Tag("longer")
  void aSlowWatcherGetsAResyncAndDelaysNobody() {
    feed.watch(loop, watcher);
    publish(100_000);
    environment.runDue();
    publish(2);
    environment.runDue();
    assertThat(events).containsExactly("resync at 100000", "set 100001", "set 100002");
  }

  @Test
  void changesAfterAResyncComeOnlyOnce() {
    feed.watch(loop, watcher);
    publish(BOUND + 1);
    publish(3);
    environment.runDue();
    assertThat(events).containsExactly("resync at 14");
  }

  @Test
  void theWriterIsNotifiedBeforeWatchersAreWoken() {
    feed.watch(loop, watcher);
    StateTransaction transaction = new StateTransaction(state, Instant.EPOCH);
    transaction.create(Table.SERVICE, Samples.service("s", "name"));
    StoreState next = transaction.result();
    feed.publish(next, List.of(new ChangeSet(next.version(), transaction.changes(), next)), () -> {
      environment.runDue();
      events.add("asked for " + feed.view().version());
    });
    environment.runDue();
    assertThat(events).containsExactly("asked for 1", "set 1");
  }

  private Subscription.Watcher wokenBy(Predicate<Change<?>> matters) {
    return new Subscription.Watcher() {
      @Override
      public boolean isWokenBy(Change<?> change, StoreView after) {
        return matters.test(change);
      }

      @Override
      public void onChanges(ChangeSet changes) {
        watcher.onChanges(changes);
      }

      @Override
      public void onResync(StoreView view) {
        watcher.onResync(view);
      }
    };
  }

  @Test
  void changesThatDoNotMatterNeitherWakeAWatcherNorFillItsQueue() {
    Subscription watch = feed.watch(loop, wokenBy(change -> change.id().equals("s2")));
    publish(BOUND + 5);
    feed.watchFrom(0, loop, wokenBy(change -> change.id().equals("s4"))).orElseThrow();
    environment.runDue();
    assertThat(events).containsExactly("set 3", "set 5");
    assertThat(watch.view().version()).isEqualTo(BOUND + 5);
  }

  @Test
  void aWatcherThatFailsToChooseGetsTheChanges() {
    feed.watch(loop, wokenBy(change -> {
      throw new IllegalStateException("a mistake");
    }));
    publish(1);
    environment.runDue();
    assertThat(events).containsExactly("set 1");
  }

  @Test
  void aClosedWatchGetsNoMoreChanges() {
    Subscription watch = feed.watch(loop, watcher);
    publish(1);
    watch.close();
    publish(1);
    environment.runDue();
    assertThat(events).isEmpty();
  }

  @Test
  void aWatcherMayCloseItsWatchInTheMidstOfAnything() {
    List<Long> versions = new ArrayList<>();
    List<Subscription> own = new ArrayList<>();
    own.add(feed.watch(loop, new Subscription.Watcher() {
      @Override
      public void onChanges(ChangeSet changes) {
        versions.add(changes.version());
        own.getFirst().close();
      }

      @Override
      public void onResync(StoreView view) {}
    }));
    publish(3);
    environment.runDue();
    assertThat(versions).containsExactly(1L);
  }

  /** One transaction with a node of this id, and a service if a name is given. */
  private void publishNode(String id, String... service) {
    StateTransaction transaction = new StateTransaction(state, Instant.EPOCH);
    transaction.create(Table.NODE, Node.newBuilder().setId(id).build());
    Stream.of(service).forEach(name -> transaction.create(Table.SERVICE, Samples.service(name, name)));
    state = transaction.result();
    feed.publish(state, List.of(new ChangeSet(state.version(), transaction.changes(), state)));
  }

  /** Records the ids of changed nodes. */
  private final Subscription.Watcher nodeWatcher = new Subscription.Watcher() {
    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.NODE);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      events.add(changes.version() + " " + changes.changes().stream().map(Change::id).toList());
    }

    @Override
    public void onResync(StoreView view) {
      events.add("resync at " + view.version());
    }
  };

  @Test
  void aWatcherIsWokenOnlyForItsKinds() {
    feed.watch(loop, nodeWatcher);
    publish(2);
    assertThat(environment.untilNext()).as("nothing runs").isNull();
    publishNode("n1", "a");
    publish(BOUND + 1);
    publishNode("n2");
    environment.runDue();
    assertThat(events).containsExactly("3 [n1]", "15 [n2]");
  }

  @Test
  void theViewIncludesOtherKindsButNoChangeStillQueued() {
    Subscription watch = feed.watch(loop, nodeWatcher);
    publish(2);
    assertThat(watch.view().version()).isEqualTo(2);
    publishNode("n1");
    publish(1);
    assertThat(watch.view().version()).isEqualTo(2);
    environment.runDue();
    assertThat(watch.view().version()).isEqualTo(4);
    feed.reset(state.at(9));
    assertThat(watch.view().version()).isEqualTo(4);
    environment.runDue();
    assertThat(watch.view().version()).isEqualTo(9);
  }

  @Test
  void aResumedWatchIsGivenOfThePastWhatItAskedFor() {
    publish(1);
    publishNode("n1", "a");
    publish(1);
    feed.watchFrom(0, loop, nodeWatcher).orElseThrow();
    environment.runDue();
    assertThat(events).containsExactly("2 [n1]");
  }

  @Test
  void aResumedWatchIsGivenWhatItMissedAndThenWhatComes() {
    publish(5);
    assertThat(feed.watchFrom(3, loop, watcher).orElseThrow().start().version()).isEqualTo(3);
    publish(1);
    environment.runDue();
    assertThat(events).containsExactly("set 4", "set 5", "set 6");
  }

  @Test
  void thePastIsRememberedUpToItsBoundAndTheFutureIsNotKnown() {
    publish(1000);
    assertThat(feed.watchFrom(0, loop, watcher)).isEmpty();
    assertThat(feed.watchFrom(1001, loop, watcher)).isEmpty();
    assertThat(feed.watchFrom(1000, loop, watcher)).isPresent();
    assertThat(feed.watchFrom(980, loop, watcher)).isPresent();
    assertThat(feed.watchFrom(900, loop, watcher)).isEmpty();
  }

  @Test
  void aWatchKeepsNoStateThatHasLeftTheHistory() {
    publish(1);
    StoreView first = state;
    Subscription watch = feed.watch(loop, watcher);
    publish(100);
    environment.runDue();
    assertThat(feed.watchFrom(1, loop, watcher)).isEmpty();
    assertThat(ObjectGraph.of(watch).pathsTo(object -> object == first)).isEmpty();
  }

  @Test
  void aWatchStartsBeforeItsFirstChangeEvenIfThatHasLeftTheHistory() {
    Subscription watch = feed.watch(loop, watcher);
    publish(100);
    assertThat(feed.watchFrom(0, loop, watcher)).isEmpty();
    assertThat(watch.start().version()).isZero();
  }
}
