package io.swarmd.store.simulated;

import io.swarmd.store.ReplicatedLog;
import java.util.concurrent.CompletableFuture;

/** An entry in flight, the log that appended it, and the future returned for it. */
record LogRecord(ReplicatedLog.Entry entry, SimulatedLog owner, CompletableFuture<Void> done) {

  void fail(String text) {
    done.completeExceptionally(new IllegalStateException(text));
  }
}
