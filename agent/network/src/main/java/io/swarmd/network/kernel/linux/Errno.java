package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.KernelException;

/** The Linux error numbers that this package handles, and their messages. */
final class Errno {

  static final int EPERM = 1;
  static final int ENOENT = 2;
  static final int ESRCH = 3;
  static final int EINTR = 4;
  static final int EAGAIN = 11;
  static final int EACCES = 13;
  static final int EEXIST = 17;
  static final int ENODEV = 19;
  static final int EINVAL = 22;
  static final int EPROTONOSUPPORT = 93;
  static final int EOPNOTSUPP = 95;
  static final int EAFNOSUPPORT = 97;
  static final int EADDRINUSE = 98;
  static final int EADDRNOTAVAIL = 99;

  private Errno() {}

  /**
   * Creates the exception for an error number.
   *
   * @param action the request, for example "create the bridge br0"
   * @param reason the kernel's explanation; may be empty
   */
  static KernelException exception(String action, int errno, String reason) {
    String words = SystemCalls.errorMessage(errno) + (reason.isEmpty() ? "" : " (" + reason + ")");
    String rights = errno == EPERM ? "; this requires root" : "";
    return new KernelException("cannot " + action + ": " + words + rights, errno);
  }

  /** Returns the result of a system call, or throws its error. */
  static int check(int result, String action) {
    if (result < 0) {
      throw exception(action, -result, "");
    }
    return result;
  }
}
