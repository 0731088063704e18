package io.swarmd.faults.fault;

import io.swarmd.faults.cluster.Ext4Disk;
import io.swarmd.faults.cluster.ManagerProcess;

/** The ways in which a disk refuses writes. */
public enum DiskBreakage {
  NO_BLOCKS, NO_INODES, IMMUTABLE, READ_ONLY;

  private static final int BLOCKS_PER_FILE = 4;

  /** Whether some room can be left, so that an operation starts and fails at a later step. */
  public boolean leavesRoom() {
    return this == NO_BLOCKS || this == NO_INODES;
  }

  /** @param files about how many small files still fit */
  public void inflict(Ext4Disk disk, int files) {
    switch (this) {
      case NO_BLOCKS -> disk.fillBlocks(files * BLOCKS_PER_FILE);
      case NO_INODES -> disk.fillInodes(files);
      case IMMUTABLE -> disk.setImmutable(true);
      case READ_ONLY -> disk.abort();
    }
  }

  /** Only a reboot makes an aborted file system writable, so its manager is killed. */
  public void undo(Ext4Disk disk, ManagerProcess manager) {
    switch (this) {
      case NO_BLOCKS, NO_INODES -> disk.free();
      case IMMUTABLE -> disk.setImmutable(false);
      case READ_ONLY -> {
        manager.kill();
        disk.checkAndMountAgain();
      }
    }
  }
}
