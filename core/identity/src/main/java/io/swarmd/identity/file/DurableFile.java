package io.swarmd.identity.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files atomically: after a crash, either the complete old or the complete new content is there. */
public final class DurableFile {

  /** Readable by everyone, for certificates. */
  public static final String PUBLIC = "rw-r--r--";
  /** Readable by the owner only, for keys. */
  public static final String PRIVATE = "rw-------";

  private DurableFile() {}

  /**
   * Replaces the file: writes a temporary one beside it, syncs it to disk and renames it.
   *
   * @param mode for example {@link #PRIVATE}
   */
  public static void write(Path path, byte[] content, String mode) throws IOException {
    Path temporary = Files.createTempFile(path.toAbsolutePath().getParent(), ".tmp-" + path.getFileName(), "");
    try {
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(mode));
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        ByteBuffer remaining = ByteBuffer.wrap(content);
        while (remaining.hasRemaining()) {
          channel.write(remaining);
        }
        channel.force(true);
      }
      rename(temporary, path);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Renames, replacing any existing file, and syncs the directory to disk. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Directories.sync(to.toAbsolutePath().getParent());
  }
}
