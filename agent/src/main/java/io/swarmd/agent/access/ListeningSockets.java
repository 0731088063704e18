package io.swarmd.agent.access;

import io.swarmd.agent.system.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The TCP sockets on which a task listens, read from /proc so that the task sees no connection.
 *
 * @param pid of the task's first process
 * @param addresses without those on loopback
 */
public record ListeningSockets(long pid, List<InetSocketAddress> addresses) {

  /** Of a task that has exited. */
  public static final ListeningSockets NONE = new ListeningSockets(0, List.of());

  private static final int ADDRESS_COLUMN = 1;
  private static final int PEER_COLUMN = 2;
  private static final int STATE_COLUMN = 3;
  private static final int INODE_COLUMN = 9;
  private static final String LISTEN = "0A";
  private static final String ESTABLISHED = "01";

  /** All sockets in the network namespace of a process; empty if they cannot be read. */
  public static Optional<ListeningSockets> ofNamespace(long pid) {
    return read(pid, _ -> true);
  }

  /** For a namespace that may be shared: only the sockets that one of the owners has open. */
  public static Optional<ListeningSockets> ofProcesses(long pid, Set<Long> owners) {
    Set<String> open = new HashSet<>();
    try {
      for (long owner : owners) {
        addOpenFiles(owner, open);
      }
    } catch (IOException denied) {
      return Optional.empty();
    }
    return read(pid, inode -> open.contains("socket:[" + inode + "]"));
  }

  private static void addOpenFiles(long pid, Set<String> open) throws IOException {
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(file(pid, "fd"))) {
      for (Path descriptor : descriptors) {
        target(descriptor).ifPresent(open::add);
      }
    } catch (IOException | DirectoryIteratorException unreadable) {
      // A process that has exited has no program, even before its parent has reaped it.
      if (target(file(pid, "exe")).isPresent()) {
        throw new IOException(unreadable);
      }
    }
  }

  private static Optional<String> target(Path link) throws IOException {
    try {
      return Optional.of(Files.readSymbolicLink(link).toString());
    } catch (NoSuchFileException closed) {
      return Optional.empty();
    }
  }

  private static Optional<ListeningSockets> read(long pid, Predicate<String> isOwnInode) {
    List<InetSocketAddress> addresses = new ArrayList<>();
    boolean hasIpv6 = Files.exists(Path.of("/proc/self/net/tcp6"));
    for (String table : hasIpv6 ? List.of("net/tcp", "net/tcp6") : List.of("net/tcp")) {
      try (Stream<String> lines = Files.lines(file(pid, table))) {
        // The kernel lists listeners first, and a busy server has many more connections.
        lines.skip(1).map(line -> line.strip().split(" +")).takeWhile(columns -> columns[STATE_COLUMN].equals(LISTEN))
            .filter(columns -> isOwnInode.test(columns[INODE_COLUMN])).map(columns -> address(columns[ADDRESS_COLUMN]))
            .filter(address -> !address.getAddress().isLoopbackAddress()).forEach(addresses::add);
      } catch (IOException | UncheckedIOException unreadable) {
        return Optional.empty();
      }
    }
    return Optional.of(new ListeningSockets(pid, List.copyOf(addresses)));
  }

  /** The kernel prints an address as 32-bit words in the machine's byte order. */
  private static InetSocketAddress address(String text) {
    int colon = text.indexOf(':');
    ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int start = 0; start < colon; start += 2 * Integer.BYTES) {
      bytes.putInt(HexFormat.fromHexDigits(text, start, start + 2 * Integer.BYTES));
    }
    try {
      return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), HexFormat.fromHexDigits(text.substring(colon + 1)));
    } catch (UnknownHostException wrongLength) {
      throw new UncheckedIOException(wrongLength);
    }
  }

  private static Path file(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }

  NetworkNamespace namespace() {
    return new NetworkNamespace(file(pid, "ns/net"));
  }

  public List<Integer> ports() {
    return addresses.stream().map(InetSocketAddress::getPort).distinct().sorted().toList();
  }

  /** The addresses that are connected to one of its ports. Empty if the task has exited. */
  List<String> clients() {
    List<Integer> ports = ports();
    Set<String> clients = new HashSet<>();
    for (String table : List.of("net/tcp", "net/tcp6")) {
      try (Stream<String> lines = Files.lines(file(pid, table))) {
        lines.skip(1).map(line -> line.strip().split(" +")).filter(columns -> columns[STATE_COLUMN].equals(ESTABLISHED))
            .filter(columns -> ports.contains(address(columns[ADDRESS_COLUMN]).getPort()))
            .forEach(columns -> clients.add(address(columns[PEER_COLUMN]).getAddress().getHostAddress()));
      } catch (IOException | UncheckedIOException exitedOrWithoutIpv6) {
        // That table has no connection then.
      }
    }
    return List.copyOf(clients);
  }

  /** Empty if the task does not listen on the port. */
  Optional<InetSocketAddress> listenerOn(int port) {
    return addresses.stream().filter(address -> address.getPort() == port).findFirst();
  }
}
