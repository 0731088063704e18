package io.swarmd.network.kernel.linux;

import com.google.protobuf.ByteString;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.tunnel.PeerStatus;
import io.swarmd.network.tunnel.PublicKey;
import io.swarmd.network.tunnel.TunnelDevice;
import io.swarmd.network.tunnel.TunnelPeer;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Controls a kernel WireGuard interface through generic netlink. */
final class KernelTunnel implements TunnelDevice {

  private static final byte GET = 0;
  private static final byte SET = 1;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 4;

  private static final int IFNAME = 2;
  private static final int PRIVATE_KEY = 3;
  private static final int PUBLIC_KEY = 4;
  private static final int LISTEN_PORT = 6;
  private static final int PEERS = 8;

  private static final short KEEP_ALIVE_SECONDS = 25;
  /** The space for peers in one message: below the 64 kB attribute limit. */
  private static final int PEERS_BYTES = 48 << 10;
  private static final int HEADERS_BYTES = 64;

  private final NetlinkSocket socket;
  private final int family;
  private final String link;
  private final int port;
  private PublicKey publicKey;

  private KernelTunnel(NetlinkSocket socket, int family, String link, PublicKey publicKey, int port) {
    this.socket = socket;
    this.family = family;
    this.link = link;
    this.publicKey = publicKey;
    this.port = port;
  }

  /**
   * Returns the interface, with this port, and a new key if it has none. Its current port can be set again without effect.
   *
   * @param socket a generic netlink socket that was opened in the interface's namespace; it is closed with the tunnel
   */
  static KernelTunnel of(NetlinkSocket socket, String link, int port) {
    int family = Controller.wireGuard(socket);
    Exchange.Response response = socket.get(message(family, SET, Message.ACKNOWLEDGE, link)
        .attribute(LISTEN_PORT, (short) port), data -> { });
    if (response.errno() == Errno.EADDRINUSE) {
      throw WireGuards.portInUse(port);
    }
    response.check("set the port of the WireGuard interface " + link);
    PublicKey key = key(socket, family, link).orElseGet(() -> {
      setKey(socket, family, link, TunnelKeys.newPrivateKey());
      return key(socket, family, link).orElseThrow();
    });
    return new KernelTunnel(socket, family, link, key, port);
  }

  private static void setKey(NetlinkSocket socket, int family, String link, byte[] privateKey) {
    socket.get(message(family, SET, Message.ACKNOWLEDGE, link).attribute(PRIVATE_KEY, privateKey), data -> { })
        .check("set the key of the WireGuard interface " + link);
  }

  /** Returns the public key. Only the first part of a response has it. */
  private static Optional<PublicKey> key(NetlinkSocket socket, int family, String link) {
    return dump(socket, family, link, attributes -> attributes.has(PUBLIC_KEY)
        ? Optional.of(Peers.key(attributes, PUBLIC_KEY)) : Optional.<PublicKey>empty()).getFirst();
  }

  @Override
  public PublicKey publicKey() {
    return publicKey;
  }

  @Override
  public byte[] privateKey() {
    return dump(socket, family, link, attributes -> attributes.has(PRIVATE_KEY)
        ? Optional.of(attributes.raw(PRIVATE_KEY)) : Optional.<byte[]>empty()).getFirst()
        .orElseThrow(() -> new KernelException("the WireGuard interface " + link + " has no key", 0));
  }

  @Override
  public void setPrivateKey(byte[] key) {
    setKey(socket, family, link, key);
    publicKey = TunnelKeys.publicKey(key);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public List<PeerStatus> peers() {
    List<PeerStatus> parts = dump(socket, family, link, attributes -> Peers.read(attributes.nested(PEERS)))
        .stream().flatMap(List::stream).toList();
    return List.copyOf(parts.stream().collect(
        Collectors.toMap(part -> part.settings().key(), Function.identity(), Peers.JOIN, LinkedHashMap::new)).values());
  }

  @Override
  public void change(Collection<PublicKey> removed, Collection<TunnelPeer> put) {
    List<Part> parts = Stream.concat(removed.stream().map(Part::removal), put.stream().flatMap(Part::of)).toList();
    for (int from = 0, to; from < parts.size(); from = to) {
      int bytes = 0;
      for (to = from; to < parts.size() && bytes + parts.get(to).bytes() <= PEERS_BYTES; to++) {
        bytes += parts.get(to).bytes();
      }
      List<Part> together = parts.subList(from, to);
      Message message = new Message(family, Message.ACKNOWLEDGE, PEERS_BYTES + HEADERS_BYTES);
      socket.get(started(message, SET, link)
              .nested(PEERS, list -> together.forEach(part -> part.addTo(list))), data -> { })
          .check("change the peers of the WireGuard interface " + link);
    }
  }

  @Override
  public void close() {
    socket.close();
  }

  private static Message message(int family, byte command, int flags, String link) {
    return started(new Message(family, flags), command, link);
  }

  private static Message started(Message message, byte command, String link) {
    return message.bytes(command, VERSION, 0, 0).attribute(IFNAME, link);
  }

  private static <T> List<T> dump(NetlinkSocket socket, int family, String link, Function<Attributes, T> reader) {
    List<T> found = socket.dump(message(family, GET, Message.DUMP, link),
        (data, each) -> each.accept(reader.apply(new Attributes(data.body(), HEADER_BYTES))));
    if (found.isEmpty()) {
      throw new KernelException("the interface " + link + " is not one of WireGuard", Errno.EOPNOTSUPP);
    }
    return found;
  }

  /** Resolves generic netlink family ids. */
  private static final class Controller {

    private static final int CONTROLLER = 16;
    private static final int GET_FAMILY = 3;
    private static final int ID = 1;
    private static final int NAME = 2;

    private Controller() {}

    static int wireGuard(NetlinkSocket socket) {
      int[] id = new int[1];
      socket.get(new Message(CONTROLLER, Message.ACKNOWLEDGE).bytes(GET_FAMILY, VERSION, 0, 0)
              .attribute(NAME, "wireguard"), data -> id[0] = new Attributes(data.body(), HEADER_BYTES).integer(ID))
          .check("talk to the kernel's WireGuard");
      return id[0];
    }
  }

  /** The attributes of a peer. */
  private static final class Peers {

    static final int KEY = 1;
    static final int FLAGS = 3;
    static final int ENDPOINT = 4;
    static final int KEEP_ALIVE = 5;
    static final int LAST_HANDSHAKE = 6;
    static final int RECEIVED = 7;
    static final int SENT = 8;
    static final int ALLOWED = 9;

    static final int ALLOWED_FAMILY = 1;
    static final int ALLOWED_ADDRESS = 2;
    static final int ALLOWED_PREFIX = 3;

    /** Joins the parts of a peer. Only the first has more than addresses. */
    static final BinaryOperator<PeerStatus> JOIN = (first, next) -> {
      Set<IpAddress> addresses = new HashSet<>(first.settings().addresses());
      addresses.addAll(next.settings().addresses());
      TunnelPeer settings = first.settings();
      return new PeerStatus(new TunnelPeer(settings.key(), settings.endpoint(), settings.keepAlive(), addresses),
          first.lastHandshake(), first.receivedBytes(), first.sentBytes());
    };

    private Peers() {}

    static PublicKey key(Attributes attributes, int type) {
      return new PublicKey(ByteString.copyFrom(attributes.raw(type)));
    }

    static List<PeerStatus> read(Attributes list) {
      return list.all(0).stream().map(peer -> new PeerStatus(
          new TunnelPeer(key(peer, KEY), peer.has(ENDPOINT) ? Optional.of(endpoint(peer.raw(ENDPOINT))) : Optional.empty(),
              peer.integer(KEEP_ALIVE) > 0, peer.nested(ALLOWED).all(0).stream()
                  .flatMap(allowed -> allowed.address(ALLOWED_ADDRESS).stream()).collect(Collectors.toSet())),
          Optional.of(numbers(peer, LAST_HANDSHAKE, 2)).filter(time -> time[0] != 0)
              .map(time -> Instant.ofEpochSecond(time[0], time[1])),
          numbers(peer, RECEIVED, 1)[0], numbers(peer, SENT, 1)[0])).toList();
    }

    /** Returns numbers of eight bytes each, or zeros when they are missing. */
    private static long[] numbers(Attributes attributes, int type, int count) {
      long[] numbers = new long[count];
      if (attributes.has(type)) {
        ByteBuffer.wrap(attributes.raw(type)).order(ByteOrder.nativeOrder()).asLongBuffer().get(numbers);
      }
      return numbers;
    }

    /** Returns an address and port in the format of system calls (sockaddr). */
    static byte[] bytes(InetSocketAddress endpoint) {
      boolean ipv4 = endpoint.getAddress() instanceof Inet4Address;
      ByteBuffer bytes = ByteBuffer.allocate(ipv4 ? 16 : 28).order(ByteOrder.nativeOrder())
          .putShort((short) Family.of(!ipv4)).order(ByteOrder.BIG_ENDIAN)
          .putShort((short) endpoint.getPort());
      return bytes.position(ipv4 ? 4 : 8).put(endpoint.getAddress().getAddress()).array();
    }

    private static InetSocketAddress endpoint(byte[] bytes) {
      boolean ipv4 = bytes.length == 16;
      byte[] address = new byte[ipv4 ? 4 : 16];
      ByteBuffer buffer = ByteBuffer.wrap(bytes).get(ipv4 ? 4 : 8, address);
      try {
        return new InetSocketAddress(InetAddress.getByAddress(address), buffer.getShort(2) & 0xFFFF);
      } catch (UnknownHostException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  /**
   * A change of one peer, small enough for a message. A peer with many addresses takes several.
   *
   * @param peer the settings; empty in all parts but the first
   */
  private record Part(PublicKey key, int flags, Optional<TunnelPeer> peer, List<IpAddress> addresses) {

    private static final int REMOVE = 1;
    private static final int REPLACE_ADDRESSES = 2;
    private static final int UPDATE_ONLY = 4;
    private static final int MAX_ADDRESSES = 500;
    /** The maximum encoded sizes of a peer and an address. */
    private static final int PEER_BYTES = 104;
    private static final int ADDRESS_BYTES = 40;

    static Part removal(PublicKey key) {
      return new Part(key, REMOVE, Optional.empty(), List.of());
    }

    static Stream<Part> of(TunnelPeer peer) {
      List<IpAddress> all = List.copyOf(peer.addresses());
      List<Part> parts = new ArrayList<>();
      parts.add(new Part(peer.key(), REPLACE_ADDRESSES, Optional.of(peer), all.subList(0, Math.min(all.size(), MAX_ADDRESSES))));
      for (int from = MAX_ADDRESSES; from < all.size(); from += MAX_ADDRESSES) {
        parts.add(new Part(peer.key(), UPDATE_ONLY, Optional.empty(),
            all.subList(from, Math.min(all.size(), from + MAX_ADDRESSES))));
      }
      return parts.stream();
    }

    int bytes() {
      return PEER_BYTES + addresses.size() * ADDRESS_BYTES;
    }

    void addTo(Message list) {
      list.nested(0, peer -> {
        peer.attribute(Peers.KEY, key.bytes().toByteArray()).attribute(Peers.FLAGS, flags);
        this.peer.ifPresent(settings -> {
          settings.endpoint().ifPresent(endpoint -> peer.attribute(Peers.ENDPOINT, Peers.bytes(endpoint)));
          peer.attribute(Peers.KEEP_ALIVE, settings.keepAlive() ? KEEP_ALIVE_SECONDS : (short) 0);
        });
        if (!addresses.isEmpty()) {
          peer.nested(Peers.ALLOWED, allowed -> addresses.forEach(address -> allowed.nested(0, one -> one
              .attribute(Peers.ALLOWED_FAMILY, (short) Family.of(address))
              .attribute(Peers.ALLOWED_ADDRESS, address)
              .attribute(Peers.ALLOWED_PREFIX, new byte[] {(byte) (address.isIpv4() ? 32 : 128)}))));
        }
      });
    }
  }
}
