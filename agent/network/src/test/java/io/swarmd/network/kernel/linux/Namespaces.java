package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxNamespace.Sockets;
import io.swarmd.network.kernel.linux.PacketFilter.NftLibrary;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.UUID;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Creates network namespaces for a test, and deletes them after it. */
public final class Namespaces implements BeforeEachCallback, AfterEachCallback {

  public final Kernel kernel = new LinuxKernel();
  private final boolean filtering;
  private String prefix;

  public Namespaces() {
    this(false);
  }

  private Namespaces(boolean filtering) {
    this.filtering = filtering;
  }

  /** Returns an instance for tests that all write packet rules. */
  public static Namespaces withNftables() {
    return new Namespaces(true);
  }

  @Override
  public void beforeEach(ExtensionContext test) {
    Tools.need(Tools.ROOT);
    if (filtering) {
      needNftables();
    }
    prefix = "kernel-test-" + UUID.randomUUID().toString().substring(0, 8) + "-";
  }

  @Override
  public void afterEach(ExtensionContext test) {
    if (prefix != null) {
      kernel.names(prefix).forEach(kernel::delete);
    }
  }

  String name(String end) {
    return prefix + end;
  }

  public NetworkNamespace create(String end) {
    return kernel.create(name(end));
  }

  /** Skips the running test where packet rules cannot be written. */
  public static void needNftables() {
    Tools.need(Tools.ROOT);
    if (!NftLibrary.isAvailable()) {
      Tools.need("nft");
    }
  }

  /** Opens a socket that shares its local port with others. */
  public static SocketChannel sharingItsPort(NetworkNamespace namespace, InetSocketAddress local) {
    Sockets.prepare();
    return ((LinuxNamespace) namespace).inside(() -> {
      try {
        return SocketChannel.open(StandardProtocolFamily.INET).setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(local);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    });
  }
}
