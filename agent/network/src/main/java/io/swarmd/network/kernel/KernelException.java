package io.swarmd.network.kernel;

/** The kernel rejected a request, or this process lacks permission. The message names the request and the reason. */
public class KernelException extends RuntimeException {

  /** The kernel's error number, such as EEXIST, or zero. */
  private final int errno;

  public KernelException(String message, int errno) {
    super(message);
    this.errno = errno;
  }

  public int errno() {
    return errno;
  }
}
