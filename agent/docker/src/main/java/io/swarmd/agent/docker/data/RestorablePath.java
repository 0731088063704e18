package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.model.data.HostPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the directory that a restore of a host path replaces, and refuses one that is not meant. */
final class RestorablePath {

  private RestorablePath() {}

  static Path resolve(Path path, List<Path> writable, HostPathProbe machine) throws IOException {
    Path real = followLinks(path, writable);
    Optional<String> disk = machine.mountPointBelow(real);
    if (disk.isPresent()) {
      throw new IOException("a file system is mounted within it, at " + disk.get() + ": unmount it first");
    }
    return real;
  }

  /**
   * Follows the links that the machine's owner has made, as an Engine does.
   *
   * @param writable the paths that containers can write to, and where they could thus have put a link
   */
  static Path followLinks(Path path, List<Path> writable) throws IOException {
    Path real = path.getRoot();
    for (Path name : path.normalize()) {
      Path next = real.resolve(name);
      if (Files.isSymbolicLink(next) && isWithin(real, writable)) {
        throw new IOException(next + " is a link in a directory that a container can write to: remove the link");
      }
      real = Files.exists(next, NOFOLLOW_LINKS) ? realPath(next) : next;
    }
    if (HostPaths.isSystem(real.toString())) {
      throw new IOException(real + " belongs to the operating system");
    }
    return real;
  }

  private static boolean isWithin(Path real, List<Path> directories) throws IOException {
    for (Path directory : directories) {
      if (Files.exists(directory) && real.startsWith(directory.toRealPath())) {
        return true;
      }
    }
    return false;
  }

  private static Path realPath(Path path) throws IOException {
    if (!Files.exists(path)) {
      throw new IOException(path + " is a link to a missing file");
    }
    return path.toRealPath();
  }
}
