package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.NamespaceGone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * An open file that represents a network namespace.
 *
 * @param isOwn whether it is the namespace of this process
 * @param identity distinguishes it from a later namespace with the same path
 */
record NamespaceFile(Path path, int descriptor, boolean isOwn, Object identity) {

  static final String OF_THIS_THREAD = "/proc/thread-self/ns/net";

  static NamespaceFile own() {
    return open(ofThisProcess("ns", "net"), true);
  }

  static NamespaceFile open(Path path) {
    return open(path, false);
  }

  /**
   * Opens the namespace of the calling thread. It disappears when this file is closed or this process ends, unless something else
   * keeps it alive.
   */
  static NamespaceFile nameless() {
    int descriptor = Errno.check(SystemCalls.open(OF_THIS_THREAD), "open a network namespace");
    Path path = ofThisProcess("fd", Integer.toString(descriptor));
    return new NamespaceFile(path, descriptor, false, identity(path));
  }

  /** Returns the same namespace with another path. */
  NamespaceFile at(Path other) {
    return new NamespaceFile(other, descriptor, isOwn, identity);
  }

  private static NamespaceFile open(Path path, boolean isOwn) {
    int descriptor = Errno.check(SystemCalls.open(path.toString()), "open the network namespace " + path);
    return new NamespaceFile(path, descriptor, isOwn, identity(ofThisProcess("fd", Integer.toString(descriptor))));
  }

  private static Path ofThisProcess(String... names) {
    return Path.of("/proc/" + ProcessHandle.current().pid(), names);
  }

  /** Runs work on a thread in the namespace. See {@link NamespaceThread} for its limits. */
  <T> T inside(Supplier<T> work) {
    return isOwn ? NamespaceThread.own(work) : NamespaceThread.of(descriptor, work);
  }

  /**
   * Checks that the path still leads to this namespace. The kernel keeps a deleted namespace while it is open, and changes in it
   * would have no visible effect.
   */
  void requireExists() {
    if (!isOwn && !identity.equals(identity(path))) {
      throw new NamespaceGone(path);
    }
  }

  void close() {
    SystemCalls.close(descriptor);
  }

  private static Object identity(Path file) {
    try {
      return Files.getAttribute(file, "unix:ino");
    } catch (IOException gone) {
      return "none";
    }
  }
}
