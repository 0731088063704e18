package io.swarmd.backups.swarm;

import io.swarmd.api.v1.KeptBackups;
import io.swarmd.store.group.ManagerGroup;
import java.util.concurrent.CompletableFuture;

/** Reaches the managers, which make backups of the swarm. */
@FunctionalInterface
public interface BackupKeepers {

  /** For a swarm that lives in memory, and has nowhere to keep backups. */
  BackupKeepers NONE = (_, _) -> CompletableFuture.failedFuture(new IllegalStateException("this swarm keeps no backups"));

  /**
   * Has a manager make a backup, and then drop the oldest. Does not block, and ends by itself.
   *
   * @param target empty for the manager's state directory
   */
  CompletableFuture<KeptBackups> keep(ManagerGroup.Member manager, String target);
}
