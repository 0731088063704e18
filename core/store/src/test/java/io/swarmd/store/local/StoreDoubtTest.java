package io.swarmd.store.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.Table;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * What loops learn about an entry whose append failed and that may still be committed: if they learned of it too early, they
 * would see a view without it and assign the same resources again.
 */
class StoreDoubtTest extends StoreOnHeldLog {

  private static final Outcome UNKNOWN = new Outcome.Unknown(Reason.OUTCOME_UNKNOWN.text());

  @Test
  void aUnitIsUnknownOnceABarrierBehindItIsApplied() {
    propose(TERM, creation("a"));
    fail(0);
    log.commitForgotten(0);
    environment.runDue();
    assertThat(outcomes).isEmpty();
    assertThat(log.appended()).as("the unit's entry and a barrier").hasSize(2);
    commit(1);
    assertThat(outcomes).containsExactly("a " + UNKNOWN);
    assertThat(store.view().get(Table.SERVICE, "a")).isPresent();
  }

  @Test
  void aUnitThatIsCommittedAfterAllIsReportedOnce() {
    propose(TERM, creation("a"));
    fail(0);
    commit(0);
    assertThat(outcomes).containsExactly("a " + new Outcome.Committed(1));
    commit(1);
    assertThat(outcomes).hasSize(1);
  }

  @Test
  void aUnitThatIsSkippedAfterAllIsAConflict() {
    create("first");
    propose(TERM, creation("a"));
    fail(0);
    fail(1);
    commit(1);
    assertThat(outcomes).containsExactly("a " + new Outcome.Conflict(Reason.NOT_LEADER, Reason.NOT_LEADER.text()));
  }

  @Test
  void aConflictWithAnUncertainEntryIsReportedOnceThatIsDecided() {
    create("a");
    propose(TERM, creation("a"));
    fail(0);
    assertThat(outcomes).isEmpty();
    commit(0);
    assertThat(outcomes).containsExactly("a " + new Outcome.Conflict(Reason.EXISTS, Reason.EXISTS.text()));
  }

  @Test
  void anUpdateWithAnUnknownOutcomeFailsAtOnce() {
    CompletableFuture<Service> update = create("a");
    fail(0);
    assertThat(reason(update)).isEqualTo(Reason.OUTCOME_UNKNOWN);
  }

  @Test
  void whenLeadershipIsLostNobodyWaitsForTheBarrier() {
    propose(TERM, creation("a"));
    fail(0);
    log.listener().following();
    environment.runDue();
    assertThat(outcomes).containsExactly("a " + UNKNOWN);
    environment.runFor(Barrier.PAUSE.multipliedBy(2));
    assertThat(log.appended()).hasSize(2);
  }

  @Test
  void whatFailsAfterwardsWaitsForTheNextBarrier() {
    propose(TERM, creation("a"));
    fail(0);
    propose(TERM, creation("b"));
    fail(2);
    commit(1);
    assertThat(outcomes).containsExactly("a " + UNKNOWN);
    commit(3);
    assertThat(outcomes).containsExactly("a " + UNKNOWN, "b " + UNKNOWN);
  }

  /** The in-flight limit also applies to entries with an unknown outcome. */
  @Test
  void whileTooMuchIsInDoubtNothingMoreIsSent() {
    propose(TERM, creation("a"));
    fail(0);
    propose(TERM, creation("b"));
    fail(2);
    CompletableFuture<Service> waiting = create("c");
    assertThat(log.appended()).hasSize(3);
    commit(1);
    assertThat(log.appended()).as("the next barrier, and what waited").hasSize(5);
    log.commit(3);
    commit(4);
    assertThat(waiting).isCompleted();
  }

  @Test
  void aUnitThatFailsAfterItsTermIsUnknownAtOnce() {
    propose(TERM, creation("a"));
    log.listener().following();
    environment.runDue();
    fail(0);
    assertThat(outcomes).containsExactly("a " + UNKNOWN);
  }

  @Test
  void theNextUpdateSeesAnEntryThatTheHeadHadForgotten() {
    create("a");
    fail(0);
    log.commitForgotten(0);
    environment.runDue();
    assertThat(reason(create("a"))).isEqualTo(Reason.EXISTS);
  }
}
