package io.swarmd.membership.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.swarmd.membership.ScriptedGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdmissionTest {

  private final ScriptedGroup group = new ScriptedGroup("leader");
  private final CompletableFuture<String> answer = new CompletableFuture<>();

  @BeforeEach
  void newcomer() {
    group.own(2);
  }

  private void letIn() {
    group.add(new Member(2, "newcomer", "10.0.0.2:4242", false, true));
  }

  @Test
  void theAnswerLetsIn() {
    CompletableFuture<Void> admitted = Admission.of(group, () -> answer);
    assertThat(admitted).isNotDone();
    answer.complete("joined");
    assertThat(admitted).isCompleted();
  }

  /** The leader that admitted it was lost before its response arrived, and no other manager is known. */
  @Test
  void whoIsAMemberWaitsForNoAnswer() {
    CompletableFuture<Void> admitted = Admission.of(group, () -> answer);
    letIn();
    assertThat(admitted).isCompleted();
    assertThat(answer).as("the asking ends").isCancelled();
  }

  @Test
  void whoWasAMemberBeforeDoesNotAsk() {
    letIn();
    assertThat(Admission.of(group, () -> fail("asked"))).isCompleted();
  }

  /** The leader used its raft id to call it, so the id is on its disk. */
  @Test
  void whoWasStoppedBeforeItWasLetInAsksAgain() {
    assertThat(group.ownRaftId()).isEqualTo(2);
    CompletableFuture<Void> admitted = Admission.of(group, () -> answer);
    assertThat(admitted).isNotDone();
    letIn();
    assertThat(admitted).isCompleted();
  }

  @Test
  void aRefusalIsReported() {
    CompletableFuture<Void> admitted = Admission.of(group, () -> answer);
    answer.completeExceptionally(new IllegalStateException("refused"));
    assertThat(admitted).isCompletedExceptionally();
  }

  @Test
  void whoGivesUpStopsAsking() {
    Admission.of(group, () -> answer).cancel(false);
    assertThat(answer).isCancelled();
  }
}
