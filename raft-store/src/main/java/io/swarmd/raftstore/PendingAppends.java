package io.swarmd.raftstore;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/** The appends that Ratis has not answered. It can lose an answer when the leader steps down (C3). Thread-safe. */
final class PendingAppends {

  private final Map<CompletableFuture<Void>, Long> terms = new ConcurrentHashMap<>();

  void add(CompletableFuture<Void> answer, long term) {
    terms.put(answer, term);
    answer.whenComplete((_, _) -> terms.remove(answer));
  }

  /** Fails the appends of the terms that this manager no longer leads. Their outcome is unknown. */
  void failUnless(LongPredicate leadsIn) {
    terms.forEach((answer, term) -> {
      if (!leadsIn.test(term)) {
        answer.completeExceptionally(new IOException("this manager no longer leads in term " + term));
      }
    });
  }
}
