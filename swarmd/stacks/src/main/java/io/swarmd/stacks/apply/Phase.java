package io.swarmd.stacks.apply;

import io.swarmd.api.v1.StackRevision;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** One leader's work on a revision while it is applied, or while it is undone. */
interface Phase {

  /** The next transaction; empty while there is nothing to write. */
  Optional<Consumer<StackEditor>> next(StackView stack, StackRevision revision, Instant now);

  /** The last transaction was rejected, and wrote nothing. */
  void rejected(String why);

  static Optional<Consumer<StackEditor>> waitFor(StackRevision revision, String service, String message) {
    if (revision.getWaitsFor().equals(service) && revision.getWaitMessage().equals(message)) {
      return Optional.empty();
    }
    return Optional.of(stack -> stack.revision(revision.getNumber()).setWaitsFor(service).setWaitMessage(message));
  }
}
