package io.swarmd.agent.exec;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What a task keeps on its node's disks. No call blocks. */
public interface TaskDisk {

  /**
   * @param ownBytes of its log and the files that are removed with it
   * @param logBytes the part of them that is in a log without rotation
   * @param volumeBytes of the included local volumes
   */
  record Size(long ownBytes, long logBytes, long volumeBytes) {
    public static final Size NONE = new Size(0, 0, 0);
  }

  /** Reads whole directory trees, so it is only for a disk under pressure. */
  CompletableFuture<Size> measure(Predicate<String> includesVolume);

  /** Deletes the log and files of a task that has ended, but no volume. */
  CompletableFuture<Void> discard();
}
