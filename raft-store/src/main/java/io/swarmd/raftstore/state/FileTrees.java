package io.swarmd.raftstore.state;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Directory operations: delete, list, sync to disk. */
public final class FileTrees {

  private FileTrees() {}

  /** Deletes a directory and its content; does nothing when it does not exist. */
  public static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    for (Path path : list(directory)) {
      Files.delete(path);
    }
  }

  /** The entries of a directory, ordered by name; none if it does not exist. */
  public static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException missing) {
      return List.of();
    }
  }

  /** The directory and everything in it, deepest first. */
  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.sorted(Comparator.reverseOrder()).toList();
    }
  }

  /** Syncs the files in a directory and the directory itself to disk. */
  public static void sync(Path directory) throws IOException {
    for (Path path : list(directory)) {
      syncOne(path);
    }
  }

  private static void syncOne(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
