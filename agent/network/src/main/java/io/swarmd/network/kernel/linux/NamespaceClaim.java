package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.NetworkNamespace.Claim;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Claims a name in a network namespace by binding an abstract Unix socket. The kernel gives the name to one process only, and
 * frees it when that process ends for any reason.
 */
final class NamespaceClaim {

  private static final int AF_UNIX = 1;
  private static final int MAX_ATTEMPTS = 100;
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  private NamespaceClaim() {}

  /** Claims the name in the namespace of the calling thread. Returns empty while another process has it. */
  static Optional<Claim> claim(String name) {
    String action = "claim the name " + name;
    int socket = Errno.check(SystemCalls.rawSocket(AF_UNIX, 0), action);
    int result = bind(socket, address(name));
    if (result == 0) {
      return Optional.of(new ReferenceCount(name, () -> SystemCalls.close(socket))::close);
    }
    SystemCalls.close(socket);
    if (result != -Errno.EADDRINUSE) {
      throw Errno.exception(action, -result, "");
    }
    return Optional.empty();
  }

  /** A child process that is starting has a copy of every socket until it executes its program, which delays a release. */
  private static int bind(int socket, byte[] address) {
    int result = SystemCalls.bind(socket, address);
    for (int attempt = 1; result == -Errno.EADDRINUSE && attempt < MAX_ATTEMPTS; attempt++) {
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
      result = SystemCalls.bind(socket, address);
    }
    return result;
  }

  private static byte[] address(String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(3 + text.length).order(ByteOrder.nativeOrder())
        .putShort((short) AF_UNIX).put((byte) 0).put(text).array();
  }
}
