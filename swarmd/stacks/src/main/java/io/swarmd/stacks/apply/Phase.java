package io.swarmd.stacks.apply;

import io.swarmd.api.v1.StackRevision;
import io.swarmd.stacks.revision.StackView;
import java.time.Instant;
import java.util.Optional;

/** Decides the steps of a revision while it is applied, or while it is undone. Its deadlines are in memory only. */
interface Phase {

  /** The next transaction; empty while there is nothing to write. */
  Optional<Decision> next(StackView stack, StackRevision revision, Instant now);

  /** The last transaction was rejected, and wrote nothing. */
  void rejected(String why);
}
