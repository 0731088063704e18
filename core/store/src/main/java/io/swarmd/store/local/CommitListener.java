package io.swarmd.store.local;

import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;

/**
 * Receives every change that a store applies since its start, before any reader does. Unlike a watcher it runs on the log's
 * thread, so it must only hand the work to another thread.
 */
public interface CommitListener {

  CommitListener NONE = new CommitListener() {
    @Override
    public void installed(StoreView state) {}

    @Override
    public void committed(ChangeSet transaction) {}
  };

  /** The state to start from, or a snapshot that replaces it. */
  void installed(StoreView state);

  void committed(ChangeSet transaction);
}
