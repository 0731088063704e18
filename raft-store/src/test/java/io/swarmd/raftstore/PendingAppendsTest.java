package io.swarmd.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.store.EntryRejectedException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PendingAppendsTest {

  @Test
  void aLostAnswerBecomesAnUnknownOutcomeOnceItsTermIsOver() {
    PendingAppends pending = new PendingAppends();
    CompletableFuture<Void> lost = new CompletableFuture<>();
    CompletableFuture<Void> ofNextTerm = new CompletableFuture<>();
    pending.add(lost, 1);
    pending.failUnless(term -> term == 1);
    assertThat(lost).isNotDone();

    pending.add(ofNextTerm, 2);
    pending.failUnless(term -> term == 2);

    assertThat(lost.exceptionNow()).isNotInstanceOf(EntryRejectedException.class).hasMessageContaining("term 1");
    assertThat(ofNextTerm).isNotDone();
  }
}
