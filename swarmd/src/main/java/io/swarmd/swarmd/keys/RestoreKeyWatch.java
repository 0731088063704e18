package io.swarmd.swarmd.keys;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the key of the automatic backups into this manager's key file, since those backups are needed when the store is lost.
 * There it is locked and unlocked with the node's key. Retries failed writes until they succeed.
 */
public final class RestoreKeyWatch implements Subscription.Watcher {

  private static final Logger log = LoggerFactory.getLogger(RestoreKeyWatch.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final EventLoop loop;
  private final Store store;
  private final CertificateFiles files;
  private Timer retry = () -> { };

  /** @param loop may block on disk writes; closing it ends the watch */
  public RestoreKeyWatch(EventLoop loop, Store store, CertificateFiles files) {
    this.loop = loop;
    this.store = store;
    this.files = files;
  }

  public void start() {
    loop.execute(() -> onResync(store.watch(loop, this).start()));
  }

  @Override
  public Collection<Table<?>> kinds() {
    return List.of(Table.SECRET);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.id().equals(SwarmBackupRecord.KEY_ID);
  }

  @Override
  public void onChanges(ChangeSet changes) {
    onResync(changes.after());
  }

  @Override
  public void onResync(StoreView view) {
    retry.cancel();
    String key = UnreadableRecordException.skipping(() -> SwarmBackupRecord.key(view.get(Table.SECRET, SwarmBackupRecord.KEY_ID)))
        .orElse("");
    if (key.isEmpty()) {
      return;
    }
    try {
      files.updateKey(file -> file.withRestoreKey(UnlockKey.parse(key)));
    } catch (IdentityException refused) {
      log.error("cannot save the restore key on this manager's disk, retrying in {} s: {}", RETRY.toSeconds(),
          refused.getMessage());
      retry = loop.schedule(RETRY, () -> onResync(store.view()));
    }
  }
}
