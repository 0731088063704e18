package io.swarmd.raftstore;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/** The appends that Ratis has not answered. It can lose an answer when the leader steps down (C3). Thread-safe. */
final class PendingAppends {

  private final Set<Append> unanswered = ConcurrentHashMap.newKeySet();

  private record Append(CompletableFuture<Void> answer, long term) {}

  void add(CompletableFuture<Void> answer, long term) {
    Append append = new Append(answer, term);
    unanswered.add(append);
    answer.whenComplete((_, _) -> unanswered.remove(append));
  }

  /** Fails the appends of the terms that this manager no longer leads. Their outcome is unknown. */
  void failUnless(LongPredicate leadsIn) {
    for (Append append : unanswered) {
      if (!leadsIn.test(append.term())) {
        append.answer().completeExceptionally(new IOException("this manager no longer leads in term " + append.term()));
      }
    }
  }
}
