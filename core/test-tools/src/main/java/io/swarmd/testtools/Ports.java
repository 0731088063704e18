package io.swarmd.testtools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Allocates TCP ports for servers that must know their port before they listen, or that restart on the same port. Other servers
 * bind port 0.
 *
 * <p>An ephemeral port is free for anybody once it is closed, so these ports are outside the ephemeral range. Each process
 * allocates from its own blocks, so tests in other processes do not get them either.
 */
public final class Ports {

  private static final int FIRST = 20_000;
  private static final int END = 65_536;
  private static final int BLOCK = 100;
  private static final Ports INSTANCE = new Ports();

  /** A socket on the first port of a block claims the block. The kernel ends the claim with the process. */
  private final List<Socket> claims = new ArrayList<>();
  private int next = FIRST;

  Ports() {}

  /** Returns a port on which nobody listens, and never the same one twice. */
  public static int free() {
    return INSTANCE.take();
  }

  synchronized int take() {
    try {
      while (next < END) {
        int port = next++;
        if (port % BLOCK != 0) {
          if (isUnused(port)) {
            return port;
          }
        } else if (overlapsEphemeralRange(port, port + BLOCK - 1) || !claim(port)) {
          next = port + BLOCK;
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    throw new IllegalStateException("no port from " + FIRST + " on is free outside of net.ipv4.ip_local_port_range");
  }

  /** Whether the kernel may give one of these ports to a client, or to a server that binds port 0. */
  static boolean overlapsEphemeralRange(int first, int last) throws IOException {
    String[] range = Files.readAllLines(Path.of("/proc/sys/net/ipv4/ip_local_port_range")).getFirst().split("\\s+", -1);
    return first <= Integer.parseInt(range[1]) && last >= Integer.parseInt(range[0]);
  }

  private boolean claim(int port) throws IOException {
    Socket claim = new Socket();
    claim.setReuseAddress(false);
    try {
      claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    } catch (BindException taken) {
      claim.close();
      return false;
    }
    claims.add(claim);
    return true;
  }

  /** The probe does not listen. A process that starts now holds a copy of it for a moment, and that must not block the server. */
  private static boolean isUnused(int port) throws IOException {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(port));
      return true;
    } catch (BindException taken) {
      return false;
    }
  }
}
