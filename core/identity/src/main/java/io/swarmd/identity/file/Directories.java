package io.swarmd.identity.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Directory operations that the JDK lacks. */
public final class Directories {

  private Directories() {}

  public static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.toList();
    }
  }

  /** Deletes a file, or a directory with its contents, if it exists. Does not follow symlinks. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      deleteContents(root);
    }
    Files.deleteIfExists(root);
  }

  /** Keeps the directory itself, which may be a mount point. */
  public static void deleteContents(Path directory) throws IOException {
    // A list of millions of names would not fit into a small heap.
    try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
      for (Path child : children) {
        deleteTree(child);
      }
    }
  }

  /** Syncs the directory's entries to disk. */
  public static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory)) {
      channel.force(true);
    }
  }
}
