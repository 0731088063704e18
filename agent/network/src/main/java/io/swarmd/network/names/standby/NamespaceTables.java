package io.swarmd.network.names.standby;

import io.swarmd.http.Closeables;
import io.swarmd.model.address.IpAddress;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The kernel's lists of a network namespace's sockets and addresses. Once they are open, reading them needs no privileges. */
public final class NamespaceTables implements Closeable {

  private static final int ADDRESS_COLUMN = 1;
  private static final int INODE_COLUMN = 9;

  private final FileInputStream sockets;
  private final FileInputStream routes;

  /** Opens those of the calling thread's namespace. */
  public NamespaceTables() throws IOException {
    sockets = new FileInputStream("/proc/thread-self/net/udp");
    routes = new FileInputStream("/proc/thread-self/net/fib_trie");
  }

  /** Returns the inodes of the UDP sockets at an IPv4 address. */
  public Set<Long> listeners(InetSocketAddress address) throws IOException {
    int bits = ByteBuffer.wrap(address.getAddress().getAddress()).order(ByteOrder.nativeOrder()).getInt();
    String wanted = HexFormat.of().toHexDigits(bits) + ":" + HexFormat.of().toHexDigits((short) address.getPort());
    return read(sockets).lines().map(row -> row.strip().split(" +")).filter(row -> row[ADDRESS_COLUMN].equalsIgnoreCase(wanted))
        .map(row -> Long.valueOf(row[INODE_COLUMN])).collect(Collectors.toSet());
  }

  /** Returns a test for the IPv4 addresses that the namespace does not have now. */
  public Predicate<IpAddress> lacks() throws IOException {
    String table = read(routes);
    return address -> address.isIpv4() && !table.contains(" " + address + "\n");
  }

  private static String read(FileInputStream table) throws IOException {
    table.getChannel().position(0);
    return new String(table.readAllBytes(), StandardCharsets.US_ASCII);
  }

  @Override
  public void close() {
    Closeables.closeQuietly(sockets);
    Closeables.closeQuietly(routes);
  }
}
