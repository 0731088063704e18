package io.swarmd.csi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads this machine's mount table. */
final class MountTable {

  private static final Path TABLE = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT = 4;
  private static final Pattern ESCAPED = Pattern.compile("\\\\([0-7]{3})");
  private static final int OCTAL = 8;
  private static final int FILE_TYPE = 0170000;
  private static final int BLOCK_DEVICE = 0060000;

  private MountTable() {}

  /**
   * Whether a path is a mount point, or a device that a plugin created there. A mounted file system is not accessed, as it would
   * hang if its server is gone.
   */
  static boolean isMounted(Path path) {
    if (!Files.exists(path.getParent())) {
      return false;
    }
    try (Stream<String> mounts = Files.lines(TABLE)) {
      String real = path.getParent().toRealPath().resolve(path.getFileName()).toString();
      return mounts.anyMatch(mount -> mountPoint(mount).equals(real)) || isBlockDevice(path);
    } catch (IOException failure) {
      throw new UncheckedIOException("mounts of this node cannot be read: " + failure.getMessage(), failure);
    }
  }

  private static boolean isBlockDevice(Path path) throws IOException {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS)
        && ((int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & FILE_TYPE) == BLOCK_DEVICE;
  }

  /** The kernel escapes spaces and similar characters in octal. */
  static String mountPoint(String line) {
    return ESCAPED.matcher(line.split(" ")[MOUNT_POINT]).replaceAll(
        match -> Matcher.quoteReplacement(
            Character.toString(Integer.parseInt(match.group(1), OCTAL))));
  }
}
