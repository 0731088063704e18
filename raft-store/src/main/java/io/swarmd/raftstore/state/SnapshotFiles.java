package io.swarmd.raftstore.state;

import io.swarmd.raftstore.sealing.Sealer;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Checks the files of a snapshot, and keeps them independent of the live database. */
final class SnapshotFiles {
  private static final int BUFFER_BYTES = 1 << 16;

  private SnapshotFiles() {}

  /**
   * Reads all tables.
   *
   * @throws DamagedState also if the snapshot ends before the index, as RocksDB accepts a truncated list of tables
   */
  static void verify(Path snapshot, long index, Sealer sealer) throws IOException {
    try (StateDatabase database = StateDatabase.openToRead(snapshot, sealer)) {
      database.verify();
      if (database.position().index() < index) {
        throw new DamagedState(snapshot, "the snapshot ends at entry " + database.position().index());
      }
    }
  }

  /** Replaces hard links by copies. RocksDB creates them for a checkpoint. */
  static void unlink(Path snapshot) throws IOException {
    Path temporary = snapshot.resolveSibling(".copy");
    for (Path file : FileTrees.children(snapshot)) {
      if ((int) Files.getAttribute(file, "unix:nlink") > 1) {
        copy(file, temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  /** With the JDK's own methods, some file systems would let both files share their blocks. */
  static void copy(Path from, Path to) throws IOException {
    try (InputStream input = Files.newInputStream(from); FileOutputStream output = new FileOutputStream(to.toFile())) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = input.read(buffer); count > 0; count = input.read(buffer)) {
        output.write(buffer, 0, count);
      }
      output.getFD().sync();
    } catch (IOException failure) {
      Files.deleteIfExists(to);
      throw WriteFailure.of(to.getParent(), "the snapshot", failure);
    }
  }
}
