package io.swarmd.store.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.Table;
import io.swarmd.store.state.Samples;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes that wait behind a full window of entries get an answer, whatever happens to the leader. */
class StoreWaitingTest extends StoreOnHeldLog {

  /** Has run at the head, but did not fit into the last entry. */
  private CompletableFuture<Service> carried;
  private CompletableFuture<Service> queued;

  private CompletableFuture<Service> createLarge(String id) {
    return store.update(tx -> tx.create(Table.SERVICE, Samples.service(id, id + "n".repeat(600_000))));
  }

  @BeforeEach
  void fillWindow() {
    create("first");
    createLarge("second");
    carried = createLarge("carried");
    queued = create("queued");
    assertThat(log.appended()).hasSize(LIMITS.entriesInFlight());
    assertThat(List.of(carried, queued)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void aFollowerRejectsThemAtOnce() {
    log.listener().following();
    environment.runDue();
    assertThat(List.of(reason(carried), reason(queued))).containsOnly(Reason.NOT_LEADER);
  }

  @Test
  void aStoppedStoreRejectsThem() {
    store.close();
    environment.runDue();
    assertThat(carried).isCompletedExceptionally();
    assertThat(reason(queued)).isEqualTo(Reason.STOPPED);
  }

  @Test
  void aNewTermWritesOnlyWhatHasNotRunYet() {
    log.listener().leading(TERM + 2);
    environment.runDue();
    commit(2);
    assertThat(reason(carried)).isEqualTo(Reason.NOT_LEADER);
    assertThat(store.view().all(Table.SERVICE)).containsExactly(queued.resultNow());
  }

  @Test
  void whatRanOnAFailedEntryIsRejected() {
    fail(0);
    assertThat(reason(carried)).isEqualTo(Reason.NOT_LEADER);
    assertThat(queued).isNotDone();
  }
}
