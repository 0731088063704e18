package io.swarmd.controlapi.data;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.controlapi.call.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Gives a stack the services of a backup. Backups use it, and the feature of stacks implements it. Calls do not block. */
public interface RevisionRestorer {

  /** For a swarm without stacks. */
  RevisionRestorer NONE = (_, _, _) ->
      CompletableFuture.failedFuture(Refusal.unimplemented("this manager cannot restore the services of a stack"));

  /**
   * Stores a revision whose request id is the id of the restore, with the secrets, configs and networks that it needs. Fails with
   * a gRPC status that says why, if the services are rejected or cannot run.
   *
   * @param manifest may block; references that its maps lack are kept as they are
   * @param isTrial whether nothing is stored
   */
  CompletableFuture<?> restore(BackupOperation restore, Supplier<StackManifest> manifest, boolean isTrial);
}
