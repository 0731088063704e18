package io.swarmd.swarmd.keys;

import io.swarmd.ca.ClusterObject;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this manager's key file encrypted or not, as the committed cluster object requires, whether it leads or not (identity
 * sheet, 11, rules 3 and 4). Retries failed writes until they succeed.
 */
public final class LockWatch {

  private static final Logger log = LoggerFactory.getLogger(LockWatch.class);
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Duration QUORUM_RETRY = Duration.ofMillis(500);

  private final EventLoop loop;
  private final Store store;
  private final CertificateFiles files;
  private final Runnable onLocked;
  private Optional<Timer> retry = Optional.empty();

  /**
   * @param loop used only by this object, because it blocks on disk writes; closing the loop ends it
   * @param onLocked called on the loop each time an unencrypted key was locked
   */
  public LockWatch(EventLoop loop, Store store, CertificateFiles files, Runnable onLocked) {
    this.loop = loop;
    this.store = store;
    this.files = files;
    this.onLocked = onLocked;
  }

  public void start() {
    loop.execute(() -> follow(store.watch(loop, new ClusterWatch()).start()));
  }

  private final class ClusterWatch implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.CLUSTER);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      follow(changes.after());
    }

    @Override
    public void onResync(StoreView view) {
      follow(view);
    }
  }

  private void follow(StoreView view) {
    follow(view, false);
  }

  /** @param isCurrent whether a quorum has just confirmed the view */
  private void follow(StoreView view, boolean isCurrent) {
    retry.ifPresent(Timer::cancel);
    retry = Optional.empty();
    try {
      ClusterObject.in(view).map(KeyLock::of).ifPresent(wanted -> follow(wanted, isCurrent));
    } catch (IdentityException refused) {
      log.error("cannot apply the cluster's unlock key to the keys on this manager's disk, retrying in {} s: {}",
          RETRY.toSeconds(), refused.getMessage());
      retryAfter(RETRY);
    }
  }

  private void follow(KeyLock wanted, boolean isCurrent) {
    KeyFile before = files.readKey();
    KeyFile after = before.following(wanted);
    if (after == before) {
      return;
    }
    if (after.lock().isEmpty() && !isCurrent) {
      followCurrentState();
      return;
    }
    files.updateKey(file -> file.following(wanted));
    log.info(after.lock().isEmpty() ? "the keys on this manager's disk are not locked any more"
        : "the keys on this manager's disk are locked with the unlock key of cluster version {}", wanted.version());
    if (before.lock().isEmpty() && after.lock().isPresent()) {
      onLocked.run();
    }
  }

  /** A manager that catches up replays old changes. It must not decrypt its keys if autolock has been enabled again since. */
  private void followCurrentState() {
    store.readBarrier().whenCompleteAsync((_, unconfirmed) -> {
      if (unconfirmed == null) {
        follow(store.view(), true);
      } else {
        retryAfter(QUORUM_RETRY);
      }
    }, loop);
  }

  private void retryAfter(Duration delay) {
    retry.ifPresent(Timer::cancel);
    retry = Optional.of(loop.schedule(delay, () -> follow(store.view())));
  }
}
