package io.swarmd.store.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Node;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.fixture.LoopOnState;
import io.swarmd.store.state.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReconcilerTest {

  private static final Outcome CONFLICT = new Outcome.Conflict(Reason.OUT_OF_SEQUENCE, "update out of sequence");
  private static final Outcome UNKNOWN = new Outcome.Unknown("lost");
  private static final Outcome REFUSED = new Outcome.Refused(Reason.TOO_LARGE, "too large");
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Scripted loop = new Scripted();
  private final LoopOnState store = new LoopOnState(loop).start();

  private void change(String... nodeIds) {
    store.put(Table.NODE, List.of(nodeIds).stream().map(id -> Node.newBuilder().setId(id).build()).toArray(Node[]::new));
  }

  private void failNext(Outcome outcome) {
    store.failNext(outcome);
  }

  /** How long the loop waits after each of several failures in a row. */
  private List<Duration> backoffs(Outcome outcome, int failures) {
    List<Duration> pauses = new ArrayList<>();
    for (int i = 0; i < failures; i++) {
      failNext(outcome);
      pauses.add(Duration.between(store.now(), loop.nextWake().orElseThrow()));
      store.pass(pauses.getLast());
    }
    return pauses;
  }

  @Test
  void keyWithUnitsInFlightWaitsForLastOutcome() {
    loop.onLook = key -> {
      loop.writeFor(key);
      loop.writeFor(key);
    };
    change("a");
    loop.onLook = key -> { };
    change("a", "b");
    assertThat(loop.calls).containsExactly("a", "b");
    store.writeNext();
    assertThat(loop.calls).containsExactly("a", "b");
    store.writeNext();
    assertThat(loop.calls).containsExactly("a", "b", "a");
  }

  @Test
  void keyIsNotReconciledAgainUnlessEnqueued() {
    loop.onLook = loop::writeFor;
    change("a");
    store.writeNext();
    assertThat(loop.calls).containsExactly("a");
    assertThat(loop.nextWake()).isEmpty();
  }

  @Test
  void handlesWholeCommitBeforeReconciling() {
    loop.onChange = id -> loop.calls.add("changed " + id);
    change("a", "b");
    assertThat(loop.calls).containsExactly("changed a", "changed b", "a", "b");
  }

  @Test
  void ofSeveralTimersOfAKeyTheEarliestCounts() {
    loop.onLook = key -> List.of(5, 3, 4).forEach(seconds -> loop.enqueueAt(key, store.now().plusSeconds(seconds)));
    change("a");
    loop.onLook = key -> { };
    store.pass(SECOND.multipliedBy(2));
    assertThat(loop.calls).hasSize(1);
    store.pass(SECOND);
    assertThat(loop.calls).hasSize(2);
    assertThat(loop.nextWake()).isEmpty();
  }

  @Test
  void reconcilingKeyCancelsItsTimer() {
    loop.onLook = key -> loop.enqueueAt(key, store.now().plusSeconds(3));
    change("a", "b");
    loop.onLook = key -> { };
    change("a");
    store.pass(SECOND.multipliedBy(3));
    assertThat(loop.calls).containsExactly("a", "b", "a", "b");
  }

  @Test
  void retriesConflictWithShortBackoff() {
    loop.onLook = loop::writeFor;
    change("a", "b");
    assertThat(backoffs(CONFLICT, 1)).as("of another key").containsExactly(Duration.ofMillis(10));
    store.writeNext();
    assertThat(backoffs(UNKNOWN, 6)).extracting(Duration::toMillis).containsExactly(20L, 40L, 80L, 100L, 100L, 100L);
  }

  @Test
  void retriesRejectionWithLongBackoff() {
    loop.onLook = loop::writeFor;
    change("a");
    assertThat(backoffs(REFUSED, 8)).extracting(Duration::toSeconds).containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 600L, 600L);
  }

  @Test
  void backoffResetsAfterSuccessOrNoOp() {
    loop.onLook = loop::writeFor;
    change("a");
    assertThat(backoffs(CONFLICT, 2)).last().isEqualTo(Duration.ofMillis(20));
    store.writeNext();
    change("a");
    assertThat(backoffs(CONFLICT, 1)).containsExactly(Duration.ofMillis(10));
    failNext(CONFLICT);
    loop.onLook = key -> { };
    store.pass(SECOND);
    loop.onLook = loop::writeFor;
    change("a");
    assertThat(backoffs(CONFLICT, 1)).containsExactly(Duration.ofMillis(10));
  }

  @Test
  void keyEnqueuedMeanwhileSkipsBackoff() {
    loop.onLook = loop::writeFor;
    change("a");
    change("a");
    loop.onLook = key -> { };
    failNext(REFUSED);
    assertThat(loop.calls).containsExactly("a", "a");
    assertThat(loop.nextWake()).isEmpty();
  }

  @Test
  void reportsOutcomeBeforeNextReconcile() {
    loop.onLook = loop::writeFor;
    loop.onSettled = key -> {
      loop.calls.add("settled " + key);
      loop.enqueue("b");
      loop.enqueue(key);
    };
    change("a");
    loop.onLook = key -> { };
    store.writeNext();
    assertThat(loop.calls).containsExactly("a", "settled a", "b", "a");
  }

  @Test
  void selfEnqueueAfterFailureWaitsForBackoff() {
    loop.onLook = loop::writeFor;
    loop.onSettled = loop::enqueue;
    change("a");
    failNext(CONFLICT);
    assertThat(loop.calls).containsExactly("a");
    store.pass(Duration.ofMillis(10));
    assertThat(loop.calls).containsExactly("a", "a");
  }

  @Test
  void reconcileThatWritesCanRequeue() {
    loop.onLook = key -> {
      loop.enqueue(key);
      loop.writeFor(key);
    };
    change("a");
    assertThat(loop.calls).containsExactly("a");
    store.writeNext();
    assertThat(loop.calls).containsExactly("a", "a");
    failNext(REFUSED);
    assertThat(loop.calls).as("it waits after a failure").hasSize(2);
  }

  @Test
  void reportsEndlessRequeue() {
    loop.onLook = key -> loop.enqueue(key.equals("a") ? "b" : "a");
    assertThatThrownBy(() -> change("a")).isInstanceOf(IllegalStateException.class).hasMessageContaining("reconciling a");
  }

  @Test
  void resumesOnceHalfOfTheUnitsAreDone() {
    loop.onLook = loop::writeFor;
    change(IntStream.range(0, 5_000).mapToObj("n%04d"::formatted).toArray(String[]::new));
    assertThat(store.proposed()).hasSize(4_000);
    IntStream.range(0, 1_999).forEach(i -> store.writeNext());
    change("n4999");
    assertThat(loop.calls).hasSize(4_000);
    store.writeNext();
    assertThat(loop.calls).hasSize(5_000).doesNotHaveDuplicates();
  }

  @Test
  void aKeyThatThrowsAfterARestartTooIsSkippedAndTriedLater() {
    loop.onLook = key -> {
      if (key.equals("a")) {
        throw new StackOverflowError();
      }
    };
    assertThatThrownBy(() -> change("a", "b")).isInstanceOf(StackOverflowError.class);
    loop.calls.clear();
    store.start();
    assertThat(loop.calls).containsExactly("a", "b");

    loop.onLook = key -> { };
    store.pass(ObjectFailures.RETRY);
    assertThat(loop.calls).containsExactly("a", "b", "a");
    assertThat(loop.nextWake()).isEmpty();

    store.pass(Duration.ofMinutes(10));
    loop.onChange = Integer::parseInt;
    assertThatThrownBy(() -> change("a")).as("a new failure restarts the loop again").isInstanceOf(NumberFormatException.class);
    change("a", "1");
    assertThat(loop.calls).endsWith("1");
  }

  @Test
  void startClearsStateAndReconcilesAll() {
    loop.onLook = loop::writeFor;
    change("a", "b");
    loop.calls.clear();
    store.start();
    assertThat(loop.calls).containsExactly("a", "b");
  }

  /** Reconciles nodes by id, with actions scripted by the test. */
  private static final class Scripted extends Reconciler<String> {

    private final List<String> calls = new ArrayList<>();
    private Consumer<String> onChange = id -> { };
    private Consumer<String> onLook = key -> { };
    private Consumer<String> onSettled = key -> { };
    private int written;

    private void writeFor(String key) {
      String id = "s" + written++;
      write(key, Unit.of(key, new Unit.Create<>(Table.SERVICE, Samples.service(id, id))));
    }

    @Override
    public String name() {
      return "scripted";
    }

    @Override
    public Interest interest() {
      return Interest.in(Table.NODE).lookingUp(Table.SERVICE);
    }

    @Override
    protected void changed(Change<?> change, StoreView after, Instant now) {
      onChange.accept(change.id());
      enqueue(change.id());
    }

    @Override
    protected void reconcile(String key, StoreView view, Instant now) {
      calls.add(key);
      onLook.accept(key);
    }

    @Override
    protected void settled(String key, Outcome outcome, Instant now) {
      onSettled.accept(key);
    }
  }
}
