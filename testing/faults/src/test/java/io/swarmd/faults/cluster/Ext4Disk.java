package io.swarmd.faults.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A real file system that can fail. Needs root and a loop device. */
public record Ext4Disk(Path path) implements AutoCloseable {
  private static final int BLOCK = 4096;

  /** Moves a stopped manager's state to a new disk. */
  public static Ext4Disk mount(ManagerProcess manager) {
    Ext4Disk disk = new Ext4Disk(manager.stateDirectory());
    Commands.run("mkfs.ext4", "-q", "-N", "1024", "-e", "remount-ro", "-d", disk.path.toString(), disk.image(), "1G");
    disk.attach();
    return disk;
  }

  private String image() {
    return path.resolveSibling("disk").toString();
  }

  private void attach() {
    Commands.run("mount", "-o", "loop", image(), path.toString());
  }

  public void freeze() {
    Commands.run("fsfreeze", "--freeze", path.toString());
  }

  public void thaw() {
    Commands.succeeds("fsfreeze", "--unfreeze", path.toString());
  }

  private Path filling() {
    return path.resolve("filling");
  }

  /** Uses all blocks but about this many. */
  public void fillBlocks(int left) {
    try {
      Path spare = Files.write(Files.createDirectory(filling()).resolve("spare"), new byte[left * BLOCK]);
      Path small = Files.createFile(filling().resolve("small"));
      // It fails, and keeps what it could allocate.
      Commands.succeeds("fallocate", "-l", "1G", filling().resolve("large").toString());
      repeatUntilFull(_ -> Files.write(small, new byte[BLOCK], StandardOpenOption.APPEND));
      Files.delete(spare);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Uses all inodes but this many. */
  public void fillInodes(int left) {
    try {
      Files.createDirectory(filling());
      repeatUntilFull(number -> Files.createFile(filling().resolve("file-" + number)));
      for (int number = 0; number < left; number++) {
        Files.delete(filling().resolve("file-" + number));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private interface Step {
    void run(int number) throws IOException;
  }

  private static void repeatUntilFull(Step step) throws IOException {
    try {
      for (int number = 0; number < Integer.MAX_VALUE; number++) {
        step.run(number);
      }
    } catch (IOException full) {
      if (!String.valueOf(full.getMessage()).contains("No space left")) {
        throw full;
      }
    }
  }

  public void free() {
    Commands.run("rm", "-r", filling().toString());
  }

  /** Refuses every write, also to open files. Unlike {@link #abort}, it can be undone while the manager runs. */
  public void setImmutable(boolean immutable) {
    // Sockets, and files that vanish meanwhile, make it fail.
    Commands.succeeds("chattr", "-R", immutable ? "+i" : "-i", path.toString());
  }

  /** Makes it read-only, as the kernel does after an error. What was not synced is lost. */
  public void abort() {
    Commands.run("mount", "-o", "remount,abort", path.toString());
  }

  /** As a reboot does after {@link #abort}. No file may be open. */
  public void checkAndMountAgain() {
    Commands.run("umount", path.toString());
    // The mount namespaces of other managers still hold the aborted file system, and a mount of the same file would return it.
    Commands.run("cp", "--sparse=always", image(), image() + ".copy");
    Commands.run("mv", image() + ".copy", image());
    // Its exit code is 1 if it has corrected something.
    Commands.succeeds("e2fsck", "-p", image());
    attach();
  }

  @Override
  public void close() {
    thaw();
    Commands.succeeds("umount", "-l", path.toString());
  }
}
