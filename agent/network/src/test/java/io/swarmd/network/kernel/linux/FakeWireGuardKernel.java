package io.swarmd.network.kernel.linux;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * A fake kernel with WireGuard in two network namespaces. It checks all messages byte by byte, and encodes and decodes them
 * without the code under test.
 */
final class FakeWireGuardKernel {

  /** The file descriptors of the namespaces. */
  static final int OWN = 101;
  static final int INSIDE = 102;

  private static final int FAMILY = 0x1D;
  private static final int NESTED = 0x8000;
  private static final int REQUEST_ACK = 0x5;
  private static final int REQUEST_DUMP = 0x301;

  /** The steps that can fail. */
  enum Step { CREATE, FIND_FAMILY, CHANGE, BRING_UP }

  /** An interface of any kind. */
  static final class Interface {
    final int index;
    final String kind;
    /** The namespace of its UDP socket. */
    final int socketIn;
    /** Whether that namespace has ended. */
    boolean socketGone;
    boolean up;
    String alias = "";
    int port;
    byte[] privateKey = {};
    final Map<String, Peer> peers = new LinkedHashMap<>();

    Interface(int index, String kind, int socketIn) {
      this.index = index;
      this.kind = kind;
      this.socketIn = socketIn;
    }
  }

  /** A peer. Addresses are in the form {@code HEX/PREFIX}. */
  static final class Peer {
    byte[] endpoint = {};
    int keepAlive;
    long handshakeSeconds;
    final Set<String> allowed = new LinkedHashSet<>();
  }

  private record Attribute(int type, boolean nested, byte[] value) {
    int number() {
      ByteBuffer bytes = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
      return value.length == 2 ? bytes.getShort() & 0xFFFF : value.length == 1 ? bytes.get() : bytes.getInt();
    }

    String text() {
      require(value.length > 1 && value[value.length - 1] == 0, "a text ends with a zero");
      return new String(value, 0, value.length - 1, StandardCharsets.US_ASCII);
    }
  }

  final Map<Integer, Map<String, Interface>> links = Map.of(OWN, new HashMap<>(), INSIDE, new HashMap<>());
  final Map<Step, Integer> refusals = new HashMap<>();
  /** The maximum number of a peer's addresses per response. */
  int addressesPerResponse = 100;
  int changes;
  int openSockets;
  private int lastIndex = 1;

  NetlinkSocket routeSocket(int namespace) {
    return socket(message -> route(namespace, message));
  }

  NetlinkSocket genericSocket(int namespace) {
    return socket(message -> generic(namespace, message));
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw new AssertionError(rule);
    }
  }

  /** The fields of a message's header that count, and its body. */
  private record Received(int type, int flags, ByteBuffer body) {}

  private interface Answering {
    /** Returns the response bodies, each prefixed with its type. */
    List<ByteBuffer> response(Received message);
  }

  /** Thrown to reject a message. */
  private static final class Rejected extends RuntimeException {
    final int errno;

    Rejected(int errno) {
      this.errno = errno;
    }
  }

  private NetlinkSocket socket(Answering answering) {
    openSockets++;
    Queue<byte[]> answers = new ArrayDeque<>();
    return new NetlinkSocket(new NetlinkSocket.Transport() {
      @Override
      public int send(MemorySegment bytes) {
        ByteBuffer all = ByteBuffer.wrap(bytes.toArray(ValueLayout.JAVA_BYTE)).order(ByteOrder.nativeOrder());
        while (all.hasRemaining()) {
          int start = all.position();
          int length = all.getInt();
          int type = all.getShort();
          int flags = all.getShort();
          int sequence = all.getInt();
          require(all.getInt() == 0, "messages are for the kernel");
          Received message = new Received(type, flags, all.slice(start + 16, length - 16).order(ByteOrder.nativeOrder()));
          int errno = 0;
          try {
            answering.response(message).forEach(response -> answers.add(framed(response.getInt(0), body(response), sequence)));
          } catch (Rejected refused) {
            errno = refused.errno;
          }
          boolean isList = flags == REQUEST_DUMP && errno == 0;
          answers.add(framed(isList ? 3 : 2, buffer(isList ? 4 : 20).putInt(-errno).array(), sequence));
          all.position(start + length);
        }
        return all.position();
      }

      @Override
      public int receive(MemorySegment into) {
        byte[] response = answers.remove();
        MemorySegment.copy(response, 0, into, ValueLayout.JAVA_BYTE, 0, response.length);
        return response.length;
      }

      @Override
      public void close() {
        openSockets--;
      }
    });
  }

  private static byte[] body(ByteBuffer response) {
    byte[] body = new byte[response.position() - 4];
    response.get(4, body);
    return body;
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder());
  }

  private static byte[] framed(int type, byte[] body, int sequence) {
    return buffer(16 + body.length).putInt(16 + body.length).putShort((short) type).putShort((short) 0).putInt(sequence).putInt(0)
        .put(body).array();
  }

  private void reject(Step step) {
    if (refusals.containsKey(step)) {
      throw new Rejected(refusals.get(step));
    }
  }

  /** Reads attributes, which have to fill the bytes. */
  private static Map<Integer, Attribute> attributes(ByteBuffer bytes) {
    Map<Integer, Attribute> found = new LinkedHashMap<>();
    list(bytes).forEach(each -> require(found.put(each.type(), each) == null, "attribute " + each.type() + " comes once"));
    return found;
  }

  private static List<Attribute> list(ByteBuffer bytes) {
    List<Attribute> found = new ArrayList<>();
    while (bytes.hasRemaining()) {
      int length = bytes.getShort() & 0xFFFF;
      int type = bytes.getShort() & 0xFFFF;
      byte[] value = new byte[length - 4];
      bytes.get(value);
      while (bytes.position() % 4 != 0) {
        require(bytes.get() == 0, "attributes are filled up with zeros");
      }
      found.add(new Attribute(type & ~NESTED, (type & NESTED) != 0, value));
    }
    return found;
  }

  private static ByteBuffer in(Attribute nest) {
    require(nest.nested(), "attribute " + nest.type() + " is marked as a nest");
    return ByteBuffer.wrap(nest.value()).order(ByteOrder.nativeOrder());
  }

  /** Checks the lengths of attributes. No others may come. */
  private static Map<Integer, Attribute> checked(Map<Integer, Attribute> attributes, Map<Integer, List<Integer>> lengths) {
    attributes.forEach((type, attribute) -> {
      require(lengths.containsKey(type), "there is no attribute " + type);
      List<Integer> allowed = lengths.get(type);
      require(allowed.isEmpty() || allowed.contains(attribute.value().length),
          "attribute " + type + " has not " + attribute.value().length + " bytes");
    });
    return attributes;
  }

  private List<ByteBuffer> route(int namespace, Received message) {
    ByteBuffer body = message.body();
    body.getInt();
    int index = body.getInt();
    int flags = body.getInt();
    body.getInt();
    Map<Integer, Attribute> attributes = attributes(body);
    Map<String, Interface> here = links.get(namespace);
    return switch (message.type()) {
      case 16 -> {
        if ((message.flags() & 0x400) != 0) {
          create(namespace, attributes);
        } else {
          Interface changed = here.values().stream().filter(link -> link.index == index).findFirst().orElseThrow();
          reject(Step.BRING_UP);
          changed.up = (flags & 1) != 0;
          changed.alias = attributes.get(20).text();
        }
        yield List.of();
      }
      case 17 -> {
        if (here.remove(attributes.get(3).text()) == null) {
          throw new Rejected(19);
        }
        yield List.of();
      }
      case 18 -> {
        String name = attributes.get(3).text();
        if (!here.containsKey(name)) {
          throw new Rejected(19);
        }
        ByteBuffer response = buffer(500).putInt(16).putInt(0).putInt(here.get(name).index).putInt(0).putInt(0);
        add(response, 3, text(name));
        add(response, 20, text(here.get(name).alias));
        nest(response, 18, () -> add(response, 1, text(here.get(name).kind)));
        yield List.of(response);
      }
      default -> throw new AssertionError("unexpected message " + message.type());
    };
  }

  private void create(int namespace, Map<Integer, Attribute> attributes) {
    reject(Step.CREATE);
    String name = attributes.get(3).text();
    String kind = attributes(in(attributes.get(18))).get(1).text();
    Map<String, Interface> there = links.get(attributes.get(28).number());
    if (there.containsKey(name)) {
      throw new Rejected(17);
    }
    there.put(name, new Interface(++lastIndex, kind, namespace));
  }

  private List<ByteBuffer> generic(int namespace, Received message) {
    ByteBuffer body = message.body();
    int command = body.get();
    require(body.get() == 1 && body.getShort() == 0, "the version is 1");
    Map<Integer, Attribute> attributes = attributes(body);
    if (message.type() == 16) {
      reject(Step.FIND_FAMILY);
      require(command == 3 && attributes.get(2).text().equals("wireguard"), "the family is asked for by its name");
      ByteBuffer response = buffer(100).putInt(16).putInt(0);
      add(response, 1, buffer(2).putShort((short) FAMILY).array());
      return List.of(response);
    }
    require(message.type() == FAMILY, "the message is for WireGuard");
    checked(attributes, Map.of(1, List.of(4), 2, List.of(), 3, List.of(32), 5, List.of(4), 6, List.of(2), 8, List.of()));
    Interface link = links.get(namespace).get(attributes.get(2).text());
    if (link == null) {
      throw new Rejected(19);
    }
    if (!link.kind.equals("wireguard")) {
      throw new Rejected(95);
    }
    if (command == 0) {
      require(message.flags() == REQUEST_DUMP, "all is asked for");
      return state(link);
    }
    require(command == 1 && message.flags() == REQUEST_ACK, "something is set, and an answer wanted");
    reject(Step.CHANGE);
    if (attributes.containsKey(6) && link.socketGone) {
      throw new Rejected(1);
    }
    changes++;
    set(link, attributes);
    return List.of();
  }

  private static void set(Interface link, Map<Integer, Attribute> attributes) {
    if (attributes.containsKey(3)) {
      link.privateKey = attributes.get(3).value();
    }
    if (attributes.containsKey(6)) {
      link.port = attributes.get(6).number();
    }
    if (attributes.containsKey(8)) {
      list(in(attributes.get(8))).forEach(peer -> setPeer(link, checked(attributes(in(peer)),
          Map.of(1, List.of(32), 3, List.of(4), 4, List.of(16, 28), 5, List.of(2), 9, List.of()))));
    }
  }

  private static void setPeer(Interface link, Map<Integer, Attribute> attributes) {
    String key = HexFormat.of().formatHex(attributes.get(1).value());
    int flags = attributes.get(3).number();
    require((flags & ~7) == 0, "only known flags are set");
    if ((flags & 1) != 0) {
      link.peers.remove(key);
      return;
    }
    if ((flags & 4) != 0 && !link.peers.containsKey(key)) {
      return;
    }
    Peer peer = link.peers.computeIfAbsent(key, first -> new Peer());
    if ((flags & 2) != 0) {
      peer.allowed.clear();
    }
    if (attributes.containsKey(4)) {
      peer.endpoint = attributes.get(4).value();
    }
    if (attributes.containsKey(5)) {
      peer.keepAlive = attributes.get(5).number();
    }
    if (attributes.containsKey(9)) {
      list(in(attributes.get(9))).forEach(each -> {
        Map<Integer, Attribute> allowed =
            checked(attributes(in(each)), Map.of(1, List.of(2), 2, List.of(4, 16), 3, List.of(1)));
        require(allowed.get(1).number() == (allowed.get(2).value().length == 4 ? 2 : 10), "the family fits the address");
        String address = HexFormat.of().formatHex(allowed.get(2).value()) + "/" + (allowed.get(3).number() & 0xFF);
        link.peers.values().forEach(other -> other.allowed.remove(address));
        peer.allowed.add(address);
      });
    }
  }

  /** Describes an interface in several responses: peers with many addresses are split, and only the first part has all fields. */
  private List<ByteBuffer> state(Interface link) {
    List<ByteBuffer> answers = new ArrayList<>();
    ByteBuffer first = response(answers);
    add(first, 6, buffer(2).putShort((short) link.port).array());
    if (link.privateKey.length > 0) {
      add(first, 3, link.privateKey);
      add(first, 4, TunnelKeys.publicKey(link.privateKey).bytes().toByteArray());
    }
    link.peers.forEach((key, peer) -> {
      List<String> allowed = List.copyOf(peer.allowed);
      for (int from = 0; from == 0 || from < allowed.size(); from += addressesPerResponse) {
        ByteBuffer response = response(answers);
        List<String> part = allowed.subList(from, Math.min(allowed.size(), from + addressesPerResponse));
        boolean isFirst = from == 0;
        nest(response, 8, () -> nest(response, 0, () -> {
          add(response, 1, HexFormat.of().parseHex(key));
          if (isFirst) {
            add(response, 6, buffer(16).putLong(peer.handshakeSeconds).putLong(5).array());
            add(response, 5, buffer(2).putShort((short) peer.keepAlive).array());
            add(response, 0, new byte[0]);
            add(response, 7, buffer(8).putLong(1L << 40).array());
            add(response, 8, buffer(8).putLong(7).array());
            if (peer.endpoint.length > 0) {
              add(response, 4, peer.endpoint);
            }
          }
          nest(response, 9, () -> part.forEach(address -> nest(response, 0, () -> {
            byte[] bytes = HexFormat.of().parseHex(address.substring(0, address.indexOf('/')));
            add(response, 3, new byte[] {(byte) Integer.parseInt(address.substring(address.indexOf('/') + 1))});
            add(response, 1, buffer(2).putShort((short) (bytes.length == 4 ? 2 : 10)).array());
            add(response, 2, bytes);
          })));
        }));
      }
    });
    return answers;
  }

  private static ByteBuffer response(List<ByteBuffer> answers) {
    ByteBuffer response = buffer(1 << 15).putInt(FAMILY).putInt(0x100);
    answers.add(response);
    return response;
  }

  private static byte[] text(String text) {
    return (text + "\0").getBytes(StandardCharsets.US_ASCII);
  }

  private static void add(ByteBuffer message, int type, byte[] value) {
    message.putShort((short) (4 + value.length)).putShort((short) type).put(value);
    message.position(message.position() + 3 & ~3);
  }

  private static void nest(ByteBuffer message, int type, Runnable content) {
    int start = message.position();
    message.putShort((short) 0).putShort((short) (type | NESTED));
    content.run();
    message.putShort(start, (short) (message.position() - start));
  }
}
