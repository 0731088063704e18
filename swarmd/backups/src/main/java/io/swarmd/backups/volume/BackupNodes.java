package io.swarmd.backups.volume;

import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The backup loop's calls to nodes. Each is non-blocking, completes within a minute, and fails if the node is unreachable. */
public interface BackupNodes {

  /** For clusters whose nodes cannot be reached. */
  BackupNodes NONE = new BackupNodes() {
    @Override
    public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
      return CompletableFuture.completedFuture(
          VolumeStepAnswer.newBuilder().setDone(true).setError("this cluster has no connections to nodes").build());
    }

    @Override
    public CompletableFuture<Optional<VolumeCopy>> find(String nodeId, String volume) {
      return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<Boolean> remove(String nodeId, String volume) {
      return CompletableFuture.completedFuture(true);
    }
  };

  /** Starts the current step on the run's node, or polls its progress. */
  CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call);

  /** Empty unless the node reports that it has the volume. */
  CompletableFuture<Optional<VolumeCopy>> find(String nodeId, String volume);

  /** Returns whether the volume is gone. */
  CompletableFuture<Boolean> remove(String nodeId, String volume);
}
