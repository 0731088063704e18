package io.swarmd.agent.docker.data;

import io.swarmd.api.v1.HostPath;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports what this machine has at the sources of bind mounts. Changes nothing. */
final class HostPathProbe {

  /** A tree with more directories counts as content. */
  private static final int MAX_EMPTY_DIRECTORIES = 100;
  private static final int MAX_SAMPLED_ENTRIES = 8;
  private static final int SAMPLE_LENGTH = 16;
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private final List<String> mounts;
  private final String bootId;
  private final Set<String> addresses;

  /** Takes the lines of {@code /proc/self/mounts}. */
  HostPathProbe(List<String> mounts, String bootId, Set<String> addresses) {
    this.mounts = mounts;
    this.bootId = bootId;
    this.addresses = addresses;
  }

  static HostPathProbe ofThisMachine() throws IOException {
    String mounts = new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8);
    return new HostPathProbe(mounts.lines().toList(), Files.readString(Path.of("/proc/sys/kernel/random/boot_id")),
        ownAddresses());
  }

  private static Set<String> ownAddresses() {
    try {
      return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress()).map(InetAddress::getHostAddress)
          .collect(Collectors.toSet());
    } catch (SocketException noInterfaces) {
      return Set.of();
    }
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
      found.setOnNetwork(isOnNetwork(real)).addAllContentSamples(samples(real));
      addSource(found, real.resolve(existing.relativize(path)));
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

  private static List<String> samples(Path path) throws IOException {
    List<String> samples = new ArrayList<>();
    if (Files.isDirectory(path) && Files.isReadable(path)) {
      // Opening the directory first makes an NFS client refresh its cached attributes.
      try (Stream<Path> entries = Files.list(path)) {
        entries.limit(MAX_SAMPLED_ENTRIES).flatMap(entry -> sample(entry, entry.getFileName().toString()).stream())
            .forEach(samples::add);
      }
    }
    sample(path, ".").ifPresent(samples::add);
    return samples;
  }

  /** No copy preserves the change time. Empty if the file was just deleted. */
  private static Optional<String> sample(Path file, String name) {
    try {
      Map<String, Object> status = Files.readAttributes(file, "unix:ino,ctime", LinkOption.NOFOLLOW_LINKS);
      return Optional.of(Sha256.hex(name + "/" + status.get("ino") + "/" + status.get("ctime")).substring(0, SAMPLE_LENGTH));
    } catch (IOException deleted) {
      return Optional.empty();
    }
  }

  private void addSource(HostPath.Builder found, Path path) {
    Optional<MountSource> source = found.getOnNetwork() ? mountOf(path).flatMap(fields -> sourceOf(path, fields))
        : Optional.of(new MountSource("localhost", path.toString()));
    if (source.isEmpty()) {
      return;
    }
    if (source.get().isOn(addresses)) {
      addresses.forEach(address -> found.addServedAs(new MountSource(address, source.get().path()).digest()));
    } else {
      found.setSource(source.get().digest());
    }
  }

  private static Optional<MountSource> sourceOf(Path path, String[] mount) {
    return MountSource.of(mount[2], unescape(mount[0]), mount.length > 3 ? mount[3] : "")
        .map(export -> export.resolve(Path.of(unescape(mount[1])).relativize(path).toString()));
  }

  private boolean isOnNetwork(Path real) {
    return mountOf(real).filter(fields -> HostPaths.isNetwork(fields[2], fields[0])).isPresent();
  }

  String mountPoint(Path real) {
    return mountOf(real).map(fields -> unescape(fields[1])).orElse("/");
  }

  Optional<String> mountPointBelow(Path real) {
    return mounts.stream().map(line -> line.split(" ", -1)).filter(fields -> fields.length > 2)
        .map(fields -> unescape(fields[1])).filter(point -> point.startsWith(real + "/")).findFirst();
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
