package io.swarmd.backups.swarm;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.BackupGrpc.BackupBlockingStub;
import io.swarmd.api.v1.KeepBackupRequest;
import io.swarmd.api.v1.KeptBackups;
import io.swarmd.store.group.ManagerGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Client for the managers that create swarm backups. */
@FunctionalInterface
public interface BackupKeepers {

  /** Also the gRPC deadline, because the timers of a loop stop when its manager loses leadership. */
  Duration TIMEOUT = Duration.ofMinutes(30);

  /** For an in-memory swarm, which cannot store backups. */
  BackupKeepers NONE = (_, _) -> CompletableFuture.failedFuture(new IllegalStateException("this swarm keeps no backups"));

  /**
   * Has a manager make a backup, and then drop the oldest. Does not block.
   *
   * @param target empty for the manager's state directory
   */
  CompletableFuture<KeptBackups> keep(ManagerGroup.Member manager, String target);

  /** Calls the managers by gRPC. */
  static BackupKeepers over(Function<ManagerGroup.Member, BackupBlockingStub> stubs) {
    return (manager, target) -> CompletableFuture.supplyAsync(() -> {
      try {
        return stubs.apply(manager).withDeadlineAfter(TIMEOUT)
            .keepBackup(KeepBackupRequest.newBuilder().setTarget(target).build());
      } catch (StatusRuntimeException failed) {
        throw new IllegalStateException(failed.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
            ? failed.getStatus().getDescription() : "the manager does not answer", failed);
      }
    }, Context.currentContextExecutor(Thread::startVirtualThread));
  }
}
