package io.swarmd.agent.docker.capture;

import java.util.HashMap;
import java.util.Map;

/** Finds the names that one pass has seen for the same file. */
final class HardLinks {

  /** More would need too much memory. */
  private static final int MAX_OPEN = 200_000;

  private record Names(String first, int unseen) {}

  /** By inode, until all its names are seen. */
  private final Map<String, Names> open = new HashMap<>();

  /** Empty if this is the first. */
  String earlierPathOf(FileEntry entry) throws TooLargeException {
    if (entry.isDirectory() || entry.links() <= 1) {
      return "";
    }
    Names names = open.remove(entry.inode());
    if (names == null) {
      if (open.size() == MAX_OPEN) {
        throw new TooLargeException("it has more than " + MAX_OPEN + " files with hard links");
      }
      open.put(entry.inode(), new Names(entry.path(), entry.links() - 1));
      return "";
    }
    if (names.unseen() > 1) {
      open.put(entry.inode(), new Names(names.first(), names.unseen() - 1));
    }
    return names.first();
  }
}
