package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.files.PackedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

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

  /** The message continues "it ...". */
  static final class UnsendableException extends Exception {

    private static final long serialVersionUID = 1;

    /** Whether it looks like data that a program keeps there, and not like a mistake. */
    final boolean isData;

    UnsendableException(String reason, boolean isData) {
      super(reason);
      this.isData = isData;
    }
  }

  /** Whether a path is sent as it is, regardless of who may read it. */
  static boolean isPlain(Path source) {
    long size = source.toFile().length();
    return Files.isRegularFile(source) && size > 0 && size < SECRET_BOUND;
  }

  /**
   * Reads a file or a directory.
   *
   * @param keepsOwners for files that tasks write. Otherwise world-readable files belong to root, so that the result is the same
   *     on every machine
   * @param secrets files that are private regardless of mode
   */
  static SentFile read(Path source, boolean keepsOwners, Set<Path> secrets) throws UnsendableException {
    Reader reader;
    PackedFile file;
    try {
      reader = new Reader(source.toRealPath(), keepsOwners);
      file = reader.read(reader.root, 0).build();
    } catch (IOException unreadable) {
      throw new UnsendableException("cannot be read (" + unreadable.getMessage() + ")", true);
    }
    boolean isPrivate = reader.isPrivate || secrets.stream().anyMatch(secret -> secret.startsWith(source));
    int bound = isPrivate ? SECRET_BOUND : CONFIG_BOUND;
    // Stock Engines take a plain file, too.
    boolean isPlain = !file.getContent().isEmpty() && file.getContent().size() < bound;
    ByteString data = isPlain ? file.getContent() : PackedFiles.pack(file);
    if (data.size() >= bound) {
      throw new UnsendableException("has " + (data.size() >> 10) + " KiB packed, and the limit is " + (bound >> 10) + " KiB"
          + (isPrivate ? " as not all of it is world-readable" : ""), true);
    }
    if (!reader.linksOut.isEmpty()) {
      throw new UnsendableException("has the link " + reader.linksOut.getFirst() + ", which points outside it", false);
    }
    return new SentFile(file, data, isPrivate, !isPlain);
  }

  /** Stops at the limits, so that a directory of any size is judged quickly. */
  private static final class Reader {

    private static final int OTHERS_READ = 04;
    private static final int OTHERS_LIST = 05;

    final Path root;
    final List<Path> linksOut = new ArrayList<>();
    boolean isPrivate;
    private final boolean keepsOwners;
    private int files;
    private long bytes;

    Reader(Path root, boolean keepsOwners) {
      this.root = root;
      this.keepsOwners = keepsOwners;
    }

    PackedFile.Builder read(Path path, int depth) throws IOException, UnsendableException {
      if (++files > PackedFiles.MAX_FILES || depth > PackedFiles.MAX_DEPTH) {
        throw new UnsendableException(
            "has more than " + PackedFiles.MAX_FILES + " files, or " + PackedFiles.MAX_DEPTH + " levels of directories", true);
      }
      PackedFile.Builder file = PackedFile.newBuilder();
      BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (found.isSymbolicLink()) {
        Path link = Files.readSymbolicLink(path);
        if (link.isAbsolute() || root.relativize(path).resolveSibling(link).normalize().startsWith("..")) {
          linksOut.add(root.relativize(path));
        }
        return file.setLink(PackedFiles.escaped(link));
      }
      if (found.isDirectory()) {
        file.setFolder(directory(path, depth));
      } else if (!found.isRegularFile()) {
        throw new UnsendableException((depth == 0 ? "is" : "has " + root.relativize(path) + ", which is")
            + " a socket, pipe or device", true);
      } else {
        bytes += found.size();
        if (bytes > PackedFiles.MAX_BYTES) {
          throw new UnsendableException("has more than " + (PackedFiles.MAX_BYTES >> 20) + " MiB", true);
        }
        file.setContent(ByteString.copyFrom(Files.readAllBytes(path)));
      }
      return withOwner(file, path);
    }

    private PackedFolder directory(Path path, int depth) throws IOException, UnsendableException {
      PackedFolder.Builder directory = PackedFolder.newBuilder();
      try (Stream<Path> listed = Files.list(path)) {
        for (Path inner : listed.limit(PackedFiles.MAX_FILES).sorted().toList()) {
          directory.addFiles(read(inner, depth + 1).setName(PackedFiles.escaped(inner.getFileName())));
        }
      }
      return directory.build();
    }

    private PackedFile.Builder withOwner(PackedFile.Builder file, Path path) throws IOException {
      if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
        // Windows does not tell scripts from other files, nor who in a container may write, nor what is confidential.
        isPrivate = true;
        return file.setMode(keepsOwners ? 0777 : 0755);
      }
      Map<String, Object> unix = Files.readAttributes(path, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
      int mode = (Integer) unix.get("mode") & PackedFiles.MODE_BITS;
      int forAll = file.hasFolder() ? OTHERS_LIST : OTHERS_READ;
      boolean isWorldReadable = (mode & forAll) == forAll;
      isPrivate |= !isWorldReadable;
      // Only its owner or group may run a script of mode 744 or 754.
      boolean needsOwner = keepsOwners || !isWorldReadable || (mode & 0110) != 0 && (mode & 01) == 0;
      return needsOwner ? file.setMode(mode).setUid((Integer) unix.get("uid")).setGid((Integer) unix.get("gid"))
          : file.setMode(mode);
    }
  }
}
