package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.KernelException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Namespaces that exist without a process. Each has a file in /run/netns, so the program {@code ip netns} shows it too. */
final class NamedNamespaces {

  private static final Path DIRECTORY = Path.of("/run/netns");
  private static final int BIND = 0x1000;
  private static final int RECURSIVE = 0x4000;
  private static final int SHARED = 1 << 20;
  private static final int DETACH = 2;

  private NamedNamespaces() {}

  static Path file(String name) {
    if (!name.matches("[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}")) {
      throw new IllegalArgumentException("\"" + name + "\" is not a valid network namespace name");
    }
    return DIRECTORY.resolve(name);
  }

  /** Opens or creates a namespace with its loopback interface up, and writes the settings that this kernel supports. */
  static synchronized LinuxNamespace create(String name, Map<String, String> settings) {
    Path file = file(name);
    if (isNamespace(file)) {
      LinuxNamespace found = new LinuxNamespace(NamespaceFile.open(file));
      found.setIfSupported(settings);
      return found;
    }
    LinuxNamespace made = createAnonymous(settings);
    try {
      name(made, name);
      return made;
    } catch (RuntimeException failed) {
      made.close();
      throw failed;
    }
  }

  /**
   * Creates a namespace that disappears when it is closed. Its loopback interface is up, and it has the settings that this kernel
   * supports.
   */
  static LinuxNamespace createAnonymous(Map<String, String> settings) {
    // Opens the netlink socket here, because another thread would have to enter the namespace for it.
    return NamespaceThread.ofNew(() -> {
      NetlinkSocket socket = new NetlinkSocket(NetlinkSocket.ROUTE);
      try {
        socket.send(List.of(Links.loopbackUp()));
        Settings.writeKnown(settings);
        return new LinuxNamespace(NamespaceFile.nameless(), socket);
      } catch (RuntimeException refused) {
        socket.close();
        throw refused;
      }
    });
  }

  /** Gives a nameless namespace a file, which keeps it alive. */
  static synchronized void name(LinuxNamespace nameless, String name) {
    Path file = file(name);
    shareDirectory();
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException there) {
      if (isNamespace(file)) {
        throw toException("create the network namespace " + name, there);
      }
    } catch (IOException failed) {
      throw toException("create the network namespace " + name, failed);
    }
    try {
      Errno.check(SystemCalls.mount(nameless.path().toString(), file.toString(), BIND),
          "keep a network namespace as " + file);
      nameless.moveTo(file);
    } catch (RuntimeException failed) {
      delete(name);
      throw failed;
    }
  }

  static synchronized void delete(String name) {
    Path file = file(name);
    int result = SystemCalls.unmount(file.toString(), DETACH);
    if (result < 0 && result != -Errno.EINVAL && result != -Errno.ENOENT) {
      throw Errno.exception("delete the network namespace " + name, -result, "");
    }
    try {
      Files.deleteIfExists(file);
    } catch (IOException failed) {
      throw toException("delete the network namespace " + name, failed);
    }
  }

  static Set<String> names(String prefix) {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith(prefix))
          .collect(Collectors.toSet());
    } catch (NoSuchFileException | NotDirectoryException none) {
      return Set.of();
    } catch (IOException failed) {
      throw toException("list network namespaces", failed);
    }
  }

  private static KernelException toException(String action, IOException failed) {
    return new KernelException("cannot " + action + ": " + failed, 0);
  }

  /** Makes the directory a shared mount, as ip netns does. So copies of this mount namespace see new and deleted files. */
  static synchronized void shareDirectory() {
    try {
      Files.createDirectories(DIRECTORY);
    } catch (IOException failed) {
      throw toException("keep network namespaces", failed);
    }
    if (SystemCalls.mount("", DIRECTORY.toString(), SHARED | RECURSIVE) == -Errno.EINVAL) {
      Errno.check(SystemCalls.mount(DIRECTORY.toString(), DIRECTORY.toString(), BIND | RECURSIVE), "keep network namespaces");
      Errno.check(SystemCalls.mount("", DIRECTORY.toString(), SHARED | RECURSIVE), "keep network namespaces");
    }
  }

  /** Returns whether the file represents a namespace. After an interrupted creation, it is an empty file. */
  private static boolean isNamespace(Path file) {
    try {
      Path certain = Path.of(NamespaceFile.OF_THIS_THREAD);
      return Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(certain, "unix:dev"));
    } catch (IOException gone) {
      return false;
    }
  }
}
