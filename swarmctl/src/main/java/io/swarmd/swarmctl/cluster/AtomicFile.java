package io.swarmd.swarmctl.cluster;

import io.swarmd.model.digest.Sha256;
import io.swarmd.swarmctl.command.CommandException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Set;

/**
 * Writes a new file that only its owner can read. It appears only when it is complete: it is written under another name and then
 * renamed.
 */
public final class AtomicFile implements AutoCloseable {

  private final Path target;
  private final Path unfinished;
  private final FileChannel channel;
  private final MessageDigest digest;
  private long bytes;

  private AtomicFile(Path target, Path unfinished, FileChannel channel, MessageDigest digest) {
    this.target = target;
    this.unfinished = unfinished;
    this.channel = channel;
    this.digest = digest;
  }

  /**
   * Starts to write.
   *
   * @throws IOException when the file exists or its directory is not writable
   */
  public static AtomicFile create(Path target) throws IOException {
    if (Files.exists(target)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    Path unfinished = target.resolveSibling("." + target.getFileName() + ".unfinished");
    Files.deleteIfExists(unfinished);
    Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    FileChannel channel = !isPosix(target) ? FileChannel.open(unfinished, options)
        : FileChannel.open(unfinished, options,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return new AtomicFile(target, unfinished, channel, Sha256.newDigest());
  }

  /** On Windows a file inherits the permissions of its directory, which cannot be opened to flush it. */
  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Explains in a few words why a file cannot be used. */
  public static String reason(IOException failure) {
    return switch (failure) {
      case FileAlreadyExistsException exists -> "it already exists: choose another name, or remove it";
      case NoSuchFileException missing -> "no such file or directory";
      default -> failure.getMessage();
    };
  }

  public void write(byte[] part) throws IOException {
    digest.update(part);
    bytes += part.length;
    ByteBuffer left = ByteBuffer.wrap(part);
    while (left.hasRemaining()) {
      channel.write(left);
    }
  }

  /** Compares the written bytes with what the server sent. */
  void check(long sentBytes, byte[] sentDigest) {
    if (bytes != sentBytes || !Arrays.equals(digest.digest(), sentDigest)) {
      throw new CommandException("the backup was corrupted in transit; nothing was written, try again");
    }
  }

  /** Flushes the file to disk and renames it. */
  public void keep() throws IOException {
    channel.force(true);
    channel.close();
    Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
    if (!isPosix(target)) {
      return;
    }
    try (FileChannel directory = FileChannel.open(target.toAbsolutePath().getParent(), StandardOpenOption.READ)) {
      directory.force(true);
    }
  }

  Path target() {
    return target;
  }

  long bytes() {
    return bytes;
  }

  /** Deletes an incomplete file. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(unfinished);
  }
}
