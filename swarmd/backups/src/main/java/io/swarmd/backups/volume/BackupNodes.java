package io.swarmd.backups.volume;

import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import java.util.concurrent.CompletableFuture;

/** What the loop asks of nodes. No call blocks, and each ends within a minute. It fails if the node cannot be reached. */
public interface BackupNodes {

  /** For clusters whose nodes cannot be reached. */
  BackupNodes NONE = new BackupNodes() {
    @Override
    public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
      return CompletableFuture.completedFuture(
          VolumeStepAnswer.newBuilder().setDone(true).setError("this cluster has no connections to nodes").build());
    }

    @Override
    public CompletableFuture<Boolean> remove(String nodeId, String volume) {
      return CompletableFuture.completedFuture(true);
    }
  };

  /** Has the run's node begin its step, or say how that goes. */
  CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call);

  /** Returns whether the volume is gone. */
  CompletableFuture<Boolean> remove(String nodeId, String volume);
}
