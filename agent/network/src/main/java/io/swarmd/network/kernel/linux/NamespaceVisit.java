package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.KernelException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Opens files and sockets in a network namespace, and keeps no other access to it. */
public final class NamespaceVisit {

  /** Must not start threads or write logs. */
  public interface Work<T> {
    T run() throws IOException;
  }

  private NamespaceVisit() {}

  public static <T> T run(Path namespace, Work<T> work) throws IOException {
    LinuxNamespace.Sockets.prepare();
    try {
      NamespaceFile file = NamespaceFile.open(namespace);
      try {
        return file.inside(() -> unchecked(work));
      } finally {
        file.close();
      }
    } catch (KernelException | UncheckedIOException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  private static <T> T unchecked(Work<T> work) {
    try {
      return work.run();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
