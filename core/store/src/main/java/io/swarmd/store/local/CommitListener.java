package io.swarmd.store.local;

import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;

/**
 * Sees all that a store applies from its start on, before any reader does. Unlike a watcher it runs on the log's thread, so it
 * must only hand things over.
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
