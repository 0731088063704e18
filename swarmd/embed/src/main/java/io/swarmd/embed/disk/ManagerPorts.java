package io.swarmd.embed.disk;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses the port that a new manager keeps. The manager listens only later, and again after each start. So the port lies below
 * the range of ephemeral ports, which other sockets could take in the meantime.
 */
final class ManagerPorts {

  private static final int FIRST = 10_000;
  private static final int COUNT = 10_000;

  /** Starts at a random offset, so that programs that start together choose different ports. */
  private static int next = ThreadLocalRandom.current().nextInt(COUNT);

  private ManagerPorts() {}

  /** Returns a port that is free now, and another one at each call. */
  static synchronized int choose() throws IOException {
    for (int tries = 1; ; tries++) {
      next = (next + 1) % COUNT;
      try (ServerSocket probe = new ServerSocket(FIRST + next, 1, InetAddress.getLoopbackAddress())) {
        return probe.getLocalPort();
      } catch (BindException taken) {
        if (tries == COUNT) {
          throw taken;
        }
      }
    }
  }
}
