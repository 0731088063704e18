package io.swarmd.network.kernel;

import java.nio.file.Path;

/** The network namespace was deleted while in use, for example because its container ended. */
public final class NamespaceGone extends KernelException {

  /** The C library's ENOENT. */
  private static final int NO_SUCH_FILE = 2;

  public NamespaceGone(Path path) {
    super("the network namespace " + path + " is gone", NO_SUCH_FILE);
  }
}
