package io.swarmd.swarmd.node;

import io.swarmd.identity.IdentityException;
import io.swarmd.loop.FailureCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Waits for other machines while a node starts; an interrupt cancels the start. */
final class Waiting {

  private Waiting() {}

  /** @throws RuntimeException as thrown by the work itself */
  static <T> T await(CompletableFuture<T> work) {
    try {
      return work.get();
    } catch (ExecutionException failed) {
      throw FailureCause.of(failed) instanceof RuntimeException unchecked ? unchecked
          : new CompletionException(failed.getCause());
    } catch (InterruptedException cancelled) {
      throw new IdentityException("the start of this node was cancelled", cancelled);
    }
  }
}
