package io.swarmd.network.kernel.linux;

import com.google.protobuf.ByteString;
import io.swarmd.agent.system.Sockets;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.tunnel.PeerStatus;
import io.swarmd.network.tunnel.PublicKey;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.TunnelPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Controls a wireguard-go interface through that program's socket. */
final class WireGuardGoTunnel implements TunnelDevice {

  private static final Path DIRECTORY = Path.of("/var/run/wireguard");
  private static final String KEEP_ALIVE_SECONDS = "25";
  private static final long RESPONSE_TIMEOUT_MILLIS = 10_000;
  private static final int READ_BYTES = 1 << 16;
  private static final String END = "\n\n";

  private final String name;
  private final int port;
  private PublicKey publicKey;

  private WireGuardGoTunnel(String name, PublicKey publicKey, int port) {
    this.name = name;
    this.publicKey = publicKey;
    this.port = port;
  }

  private static Path socket(String name) {
    return DIRECTORY.resolve(name + ".sock");
  }

  /** Returns whether a program accepts connections for this interface. */
  static boolean isServed(String name) {
    return Sockets.isServed(socket(name));
  }

  /** Removes the socket that a killed program left. */
  static void removeSocket(String name) {
    try {
      Files.deleteIfExists(socket(name));
    } catch (IOException failed) {
      throw new KernelException("cannot remove the socket of wireguard-go: " + failed, 0);
    }
  }

  /** Returns the interface, with this port, and a new key if it has none. */
  static WireGuardGoTunnel of(String name, int port) {
    Section found = get(name).getFirst();
    long before = found.number("listen_port");
    if (before != port) {
      int errno = set(name, "listen_port=" + port + "\n");
      if (errno == Errno.EADDRINUSE) {
        // The program has closed its former port.
        set(name, "listen_port=" + before + "\n");
        throw WireGuards.portInUse(port);
      }
      check(errno, "set the port");
    }
    byte[] key = found.privateKey().orElseGet(() -> {
      byte[] generated = TunnelKeys.newPrivateKey();
      setKey(name, generated);
      return generated;
    });
    return new WireGuardGoTunnel(name, TunnelKeys.publicKey(key), port);
  }

  private static void setKey(String name, byte[] privateKey) {
    check(set(name, "private_key=" + HexFormat.of().formatHex(privateKey) + "\n"), "set the key");
  }

  @Override
  public PublicKey publicKey() {
    return publicKey;
  }

  @Override
  public byte[] privateKey() {
    return get(name).getFirst().privateKey().orElseThrow(() -> new KernelException("wireguard-go has no key", 0));
  }

  @Override
  public void setPrivateKey(byte[] key) {
    setKey(name, key);
    publicKey = TunnelKeys.publicKey(key);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public List<PeerStatus> peers() {
    return get(name).stream().skip(1).map(Section::peer).toList();
  }

  @Override
  public void change(Collection<PublicKey> removed, Collection<TunnelPeer> put) {
    StringBuilder lines = new StringBuilder();
    removed.forEach(key -> lines.append("public_key=").append(hex(key)).append("\nremove=true\n"));
    put.forEach(peer -> {
      lines.append("public_key=").append(hex(peer.key())).append('\n');
      peer.endpoint().ifPresent(endpoint -> lines.append("endpoint=").append(text(endpoint)).append('\n'));
      lines.append("persistent_keepalive_interval=").append(peer.keepAlive() ? KEEP_ALIVE_SECONDS : "0")
          .append("\nreplace_allowed_ips=true\n");
      peer.addresses().forEach(address -> lines.append("allowed_ip=").append(address)
          .append(address.isIpv4() ? "/32\n" : "/128\n"));
    });
    check(set(name, lines.toString()), "change the peers");
  }

  /** Has no effect: each call opens a connection of its own. */
  @Override
  public void close() {}

  private static String hex(PublicKey key) {
    return HexFormat.of().formatHex(key.bytes().toByteArray());
  }

  private static String text(InetSocketAddress endpoint) {
    String address = endpoint.getAddress().getHostAddress();
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + endpoint.getPort();
  }

  /** Lines about the interface or about one of its peers. */
  private record Section(Map<String, List<String>> lines) {

    Section() {
      this(new HashMap<>());
    }

    Optional<String> first(String key) {
      return lines.getOrDefault(key, List.of()).stream().findFirst();
    }

    Optional<byte[]> privateKey() {
      return first("private_key").map(HexFormat.of()::parseHex);
    }

    private long number(String key) {
      return first(key).map(Long::parseLong).orElse(0L);
    }

    PeerStatus peer() {
      PublicKey key = new PublicKey(ByteString.fromHex(first("public_key").orElseThrow()));
      TunnelPeer settings = new TunnelPeer(key, first("endpoint").map(Section::endpoint),
          number("persistent_keepalive_interval") > 0, lines.getOrDefault("allowed_ip", List.of()).stream()
          .flatMap(subnet -> IpAddress.parse(subnet.substring(0, subnet.indexOf('/'))).stream()).collect(Collectors.toSet()));
      return new PeerStatus(settings, Optional.of(number("last_handshake_time_sec")).filter(seconds -> seconds != 0)
          .map(seconds -> Instant.ofEpochSecond(seconds, number("last_handshake_time_nsec"))),
          number("rx_bytes"), number("tx_bytes"));
    }

    /** Reads {@code 192.0.2.1:51820} or {@code [2001:db8::1]:51820}. */
    private static InetSocketAddress endpoint(String text) {
      int colon = text.lastIndexOf(':');
      String address = text.substring(0, colon).replaceAll("[\\[\\]]|%.*", "");
      return new InetSocketAddress(InetAddress.ofLiteral(address), Integer.parseInt(text.substring(colon + 1)));
    }
  }

  /** Returns first the section of the interface, then one for each peer. */
  private static List<Section> get(String name) {
    List<Section> sections = new ArrayList<>(List.of(new Section()));
    query(name, "get=1\n\n").forEach(line -> {
      int equals = line.indexOf('=');
      String key = line.substring(0, equals);
      if (key.equals("public_key")) {
        sections.add(new Section());
      }
      sections.getLast().lines().computeIfAbsent(key, first -> new ArrayList<>()).add(line.substring(equals + 1));
    });
    check(errno(sections.getLast().first("errno")), "read the state");
    return sections;
  }

  /** Returns zero or an error number. */
  private static int set(String name, String lines) {
    return errno(Optional.of(query(name, "set=1\n" + lines + "\n").getLast().replace("errno=", "")));
  }

  private static int errno(Optional<String> text) {
    return Math.abs(Integer.parseInt(text.orElseThrow()));
  }

  private static void check(int errno, String action) {
    if (errno != 0) {
      throw Errno.exception(action + " of wireguard-go", errno, "");
    }
  }

  private static List<String> query(String name, String request) {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket(name)));
        Selector selector = Selector.open()) {
      channel.configureBlocking(false);
      SelectionKey ready = channel.register(selector, SelectionKey.OP_WRITE);
      for (ByteBuffer sent = ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)); sent.hasRemaining(); ) {
        await(selector);
        channel.write(sent);
      }
      ready.interestOps(SelectionKey.OP_READ);
      StringBuilder response = new StringBuilder();
      byte[] part = new byte[READ_BYTES];
      while (!response.substring(Math.max(0, response.length() - END.length())).equals(END)) {
        await(selector);
        int length = channel.read(ByteBuffer.wrap(part));
        if (length < 0) {
          throw new IOException("it exited before responding");
        }
        response.append(new String(part, 0, length, StandardCharsets.US_ASCII));
      }
      return response.toString().strip().lines().toList();
    } catch (IOException failed) {
      throw new KernelException("wireguard-go does not respond, so encrypted networks have no traffic: " + failed.getMessage(),
          0);
    }
  }

  private static void await(Selector selector) throws IOException {
    if (selector.select(RESPONSE_TIMEOUT_MILLIS) == 0) {
      throw new IOException("no response in " + RESPONSE_TIMEOUT_MILLIS / 1000 + " s");
    }
    selector.selectedKeys().clear();
  }
}
