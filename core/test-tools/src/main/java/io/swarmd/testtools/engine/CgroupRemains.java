package io.swarmd.testtools.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Deletes the control groups that killed Engines left behind. Nothing else survives their machine. */
public final class CgroupRemains {

  private static final Path ROOT = Path.of("/sys/fs/cgroup");

  private CgroupRemains() {}

  /** Deletes all groups below this one that contain no process, in every hierarchy. */
  public static void remove(String parent) {
    try (DirectoryStream<Path> hierarchies = Files.newDirectoryStream(ROOT, Files::isDirectory)) {
      for (Path hierarchy : hierarchies) {
        removeBelow(hierarchy.resolve(parent));
      }
      removeBelow(ROOT.resolve(parent));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void removeBelow(Path group) {
    if (!Files.isDirectory(group)) {
      return;
    }
    try (Stream<Path> all = Files.walk(group)) {
      List<Path> deepestFirst = all.filter(Files::isDirectory).sorted(Comparator.reverseOrder()).toList();
      deepestFirst.forEach(CgroupRemains::removeUnlessInUse);
    } catch (IOException | UncheckedIOException changed) {
      removeUnlessInUse(group); // containers of another Engine may end meanwhile; the next call removes their groups
    }
  }

  private static void removeUnlessInUse(Path group) {
    try {
      Files.delete(group);
    } catch (IOException inUse) {
      // The group belongs to a container of another Engine, which deletes it.
    }
  }
}
