package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.files.PackedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * A file or directory of this machine as the data of a config or secret (docs/reference/compose-files/deploys.md, 10).
 *
 * @param file what was read
 * @param isPrivate whether it must be a secret, because everybody who sees a config can read it
 * @param isPacked whether a node has to unpack the data
 */
record SentFile(PackedFile file, ByteString data, boolean isPrivate, boolean isPacked) {

  /** Exclusive size limit of the managers. */
  static final int CONFIG_BOUND = 1000 << 10;
  static final int SECRET_BOUND = 500 << 10;

  /** Whether a path is sent as it is, regardless of who may read it. */
  static boolean isPlain(Path source) {
    long size = source.toFile().length();
    return Files.isRegularFile(source) && size > 0 && size < SECRET_BOUND;
  }

  /**
   * Reads a file or a directory that tasks only read.
   *
   * @param mountPoints paths within it that become empty directories
   * @param secrets files that are private regardless of mode
   */
  static SentFile read(Path source, Set<Path> mountPoints, Set<Path> secrets) throws UnsendableException {
    return of(source, FileTreeReader.read(source, FileTreeReader.Form.PACKED, mountPoints), secrets, true);
  }

  /**
   * Reads a file or a directory that a node merges into its own.
   *
   * @param omitted paths within it whose content is not read
   */
  static SentFile toMerge(Path source, Set<Path> omitted, Set<Path> secrets) throws UnsendableException {
    return of(source, FileTreeReader.withOwners(source, omitted), secrets, false);
  }

  private static SentFile of(Path source, FileTreeReader.Tree tree, Set<Path> secrets, boolean mayBePlain)
      throws UnsendableException {
    PackedFile file = tree.file();
    boolean isPrivate = tree.isPrivate() || secrets.stream().anyMatch(secret -> secret.startsWith(source));
    int bound = isPrivate ? SECRET_BOUND : CONFIG_BOUND;
    // Stock Engines take a plain file, too.
    boolean isPlain = mayBePlain && !file.getContent().isEmpty() && file.getContent().size() < bound;
    ByteString data = isPlain ? file.getContent() : PackedFiles.pack(file);
    if (data.size() >= bound) {
      throw new UnsendableException("has " + (data.size() >> 10) + " KiB packed, and the limit is " + (bound >> 10) + " KiB"
          + (isPrivate ? " as not all of it is world-readable" : ""), UnsendableException.Cause.TOO_LARGE);
    }
    tree.requireNoLinkOut();
    return new SentFile(file, data, isPrivate, !isPlain);
  }
}
