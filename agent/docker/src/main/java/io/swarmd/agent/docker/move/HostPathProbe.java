package io.swarmd.agent.docker.move;

import io.swarmd.api.v1.HostPath;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.sticky.HostPaths;
import io.swarmd.model.sticky.VolumeNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reports what this machine has at the sources of bind mounts. Changes nothing. */
final class HostPathProbe {

  /** A tree with more directories counts as content. */
  private static final int MAX_EMPTY_DIRECTORIES = 100;
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private final List<String> mounts;
  private final String bootId;

  /** Takes the lines of {@code /proc/self/mounts}. */
  HostPathProbe(List<String> mounts, String bootId) {
    this.mounts = mounts;
    this.bootId = bootId;
  }

  static HostPathProbe ofThisMachine() throws IOException {
    String mounts = new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8);
    return new HostPathProbe(mounts.lines().toList(), Files.readString(Path.of("/proc/sys/kernel/random/boot_id")));
  }

  /** Follows links in the path, as an Engine does. */
  HostPath inspect(String name) {
    HostPath.Builder found = HostPath.newBuilder().setName(name);
    try {
      Path path = Path.of(VolumeNames.source(name));
      Path existing = path;
      while (Files.notExists(existing, LinkOption.NOFOLLOW_LINKS)) {
        existing = existing.getParent();
      }
      Path real = existing.toRealPath();
      found.setOnNetwork(isOnNetwork(real));
      if (!existing.equals(path)) {
        return found.setState(HostPath.State.MISSING).build();
      }
      BasicFileAttributes attributes = Files.readAttributes(real, BasicFileAttributes.class);
      found.setFileId(Sha256.hex(bootId + attributes.fileKey()));
      return found.setState(attributes.isOther() ? HostPath.State.SPECIAL
          : hasFiles(real) ? HostPath.State.CONTENT : HostPath.State.EMPTY).build();
    } catch (IOException | UncheckedIOException | InvalidPathException unreadable) {
      return found.setState(HostPath.State.UNKNOWN).build();
    }
  }

  /** Empty directories do not count: Engines leave them as mount points, and new disks have {@code lost+found}. */
  static boolean hasFiles(Path path) throws IOException {
    try (Stream<Path> tree = Files.walk(path)) {
      List<Path> first = tree.limit(MAX_EMPTY_DIRECTORIES).toList();
      return first.size() == MAX_EMPTY_DIRECTORIES
          || !first.stream().allMatch(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS));
    }
  }

  private boolean isOnNetwork(Path real) {
    return mountOf(real).filter(fields -> HostPaths.isNetwork(fields[2], fields[0])).isPresent();
  }

  String mountPoint(Path real) {
    return mountOf(real).map(fields -> unescape(fields[1])).orElse("/");
  }

  /** The deepest mount counts, and the last of several at one path. */
  private Optional<String[]> mountOf(Path real) {
    return mounts.stream().map(line -> line.split(" ", -1))
        .filter(fields -> fields.length > 2 && (fields[1].equals("/") || (real + "/").startsWith(unescape(fields[1]) + "/")))
        .reduce((one, later) -> later[1].length() >= one[1].length() ? later : one);
  }

  private static String unescape(String field) {
    return ESCAPE.matcher(field)
        .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
