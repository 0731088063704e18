package io.swarmd.faults.cluster;

import java.nio.file.Path;

/** A file system whose writes can be made to hang. Needs root and a loop device. */
public record FreezableDisk(Path path) implements AutoCloseable {
  /** Moves a stopped manager's state to a new disk. */
  public static FreezableDisk mount(ManagerProcess manager) {
    Path state = manager.stateDirectory();
    String image = state.resolveSibling("disk").toString();
    Commands.run("mkfs.ext4", "-q", "-d", state.toString(), image, "1G");
    Commands.run("mount", "-o", "loop", image, state.toString());
    return new FreezableDisk(state);
  }

  public void freeze() {
    Commands.run("fsfreeze", "--freeze", path.toString());
  }

  public void thaw() {
    Commands.succeeds("fsfreeze", "--unfreeze", path.toString());
  }

  @Override
  public void close() {
    thaw();
    Commands.succeeds("umount", "-l", path.toString());
  }
}
