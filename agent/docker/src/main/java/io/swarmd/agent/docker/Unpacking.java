package io.swarmd.agent.docker;

import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.UploadListing;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes packed directories (docs/reference/compose-files/deploys.md, 10). Users choose their names and links, and the agent is
 * root. So it writes only new files, and only where no container can reach them yet.
 */
final class Unpacking {

  /** Staging directory next to the volume's data. Kept when empty, so that a volume is populated only once. */
  private static final String INITIAL_CONTENT = "swarmd-first-content";

  private Unpacking() {}

  /** Replaces what is at the path. */
  static void write(PackedFile file, Path path) throws IOException {
    deleteTree(path);
    create(file, path, Optional.empty());
  }

  /**
   * Fills an empty volume in one step, and durably. No container may run with it yet.
   *
   * @param blobs a directory with the contents that the listing names
   * @param data the Engine's data directory for the volume
   */
  static void fillVolume(UploadListing listing, Path blobs, Path data) throws IOException {
    Path unfinished = data.resolveSibling("swarmd-upload.unfinished");
    deleteTree(unfinished);
    create(listing.root(), unfinished, Optional.of(blobs));
    try (Stream<Path> files = Files.walk(unfinished)) {
      for (Path file : files.filter(each -> !Files.isSymbolicLink(each)).toList()) {
        try (FileChannel written = FileChannel.open(file)) {
          written.force(true);
        }
      }
    }
    Files.move(unfinished, data, StandardCopyOption.ATOMIC_MOVE);
  }

  static boolean isEmpty(Path directory) throws IOException {
    return list(directory, 1).isEmpty();
  }

  private static void create(PackedFile file, Path path, Optional<Path> blobs) throws IOException {
    if (file.hasLink()) {
      Files.createSymbolicLink(path, PackedFiles.path(file.getLink()));
      return;
    }
    if (file.hasFolder()) {
      Files.createDirectory(path, TaskFiles.OURS_ALONE);
      for (PackedFile inner : file.getFolder().getFilesList()) {
        create(inner, path.resolve(PackedFiles.path(inner.getName())), blobs);
      }
    } else if (file.hasBlob() && blobs.isPresent()) {
      Files.copy(blobs.get().resolve(UploadListing.name(file.getBlob())), path);
    } else {
      Files.write(Files.createFile(path, TaskFiles.OURS_TO_WRITE), file.getContent().toByteArray(), StandardOpenOption.WRITE,
          StandardOpenOption.DSYNC);
    }
    setOwnerAndMode(file, path);
  }

  private static void setOwnerAndMode(PackedFile file, Path path) throws IOException {
    TaskFiles.setIfOther(path, "unix:gid", file.getGid());
    TaskFiles.setIfOther(path, "unix:uid", file.getUid());
    Files.setAttribute(path, "unix:mode", file.getMode() & PackedFiles.MODE_BITS);
  }

  /**
   * Populates an empty volume. After a crash, the next call resumes.
   *
   * @param data the Engine's data directory for the volume
   */
  static void populateVolume(PackedFile directory, Path data) throws IOException {
    Path first = data.resolveSibling(INITIAL_CONTENT);
    if (Files.notExists(first)) {
      if (!isEmpty(data)) {
        return;
      }
      Path unfinished = data.resolveSibling(INITIAL_CONTENT + ".unfinished");
      write(directory, unfinished);
      setOwnerAndMode(directory, data);
      Files.move(unfinished, first);
    }
    for (Path file : list(first, PackedFiles.MAX_FILES)) {
      Path target = data.resolve(file.getFileName());
      if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
        deleteTree(file);
      } else {
        Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private static List<Path> list(Path directory, int maxEntries) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.limit(maxEntries).toList();
    }
  }

  /** Does not follow symlinks. */
  static void deleteTree(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      // An agent that is not root needs this for a directory that was packed as read-only.
      Files.setAttribute(path, "unix:mode", 0700);
      for (Path inner : list(path, Integer.MAX_VALUE)) {
        deleteTree(inner);
      }
    }
    Files.deleteIfExists(path);
  }
}
