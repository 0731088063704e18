package io.swarmd.backups.swarm;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupKeys;
import io.swarmd.api.v1.GetBackupKeysRequest;
import io.swarmd.api.v1.ListSwarmBackupsRequest;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Records;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The admin-only calls for swarm backups, on the leader. */
public final class SwarmBackupsService extends SwarmBackupsGrpc.SwarmBackupsImplBase {

  private final Environment environment;
  private final Calls calls;
  private final SecureRandom secrets = new SecureRandom();

  public SwarmBackupsService(ManagerContext manager) {
    this.environment = manager.environment();
    this.calls = manager.newCalls();
  }

  @Override
  public void listSwarmBackups(ListSwarmBackupsRequest request, StreamObserver<SwarmBackupState> observer) {
    calls.read(observer, () -> view -> SwarmBackupRecord.read(view.get(Table.RESOURCE, SwarmBackupRecord.ID)));
  }

  @Override
  public void requestSwarmBackup(RequestSwarmBackupRequest request, StreamObserver<SwarmBackupState> observer) {
    calls.write(observer, () -> tx -> change(tx, state -> state.setRequests(state.getRequests() + 1)));
  }

  /** This is a write, so that the audit log records who got the keys. */
  @Override
  public void getBackupKeys(GetBackupKeysRequest request, StreamObserver<BackupKeys> observer) {
    calls.write(observer, () -> tx -> {
      change(tx, state -> state.setKeysShownAt(WireTime.timestamp(environment.now())));
      return BackupKeys.newBuilder().setRestoreKey(SwarmBackupRecord.key(tx.get(Table.SECRET, SwarmBackupRecord.KEY_ID)))
          .addAllTargets(Targets.forSwarm(tx)).build();
    });
  }

  private SwarmBackupState change(Transaction tx, UnaryOperator<SwarmBackupState.Builder> change) {
    if (tx.get(Table.SECRET, SwarmBackupRecord.KEY_ID).isEmpty()) {
      tx.create(Table.SECRET, SwarmBackupRecord.newKey(secrets));
    }
    Optional<Resource> stored = tx.get(Table.RESOURCE, SwarmBackupRecord.ID);
    SwarmBackupState state = change.apply(SwarmBackupRecord.read(stored).toBuilder()).build();
    Records.put(tx, Table.RESOURCE, SwarmBackupRecord.with(state, stored));
    return state;
  }
}
