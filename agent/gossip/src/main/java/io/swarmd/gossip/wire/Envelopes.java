package io.swarmd.gossip.wire;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Dead;
import io.swarmd.gossip.wire.Message.ErrorResponse;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.IndirectPing;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Nack;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.gossip.wire.Message.PushPull;
import io.swarmd.gossip.wire.Message.Suspect;
import io.swarmd.gossip.wire.Message.User;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/** Unwraps and combines decrypted messages: compounds, checksums and compression (docs/reference/gossip.md, 2.2). */
public final class Envelopes {

  /** The maximum size in bytes of a datagram before encryption. */
  public static final int MAX_PACKET_BYTES = 1400 - Keyring.DATAGRAM_OVERHEAD;
  /** The maximum size in bytes of a TCP message; Engines have the same limit. */
  public static final int MAX_STREAM_BYTES = 20 << 20;
  /** Additional bytes for each message of a compound. */
  public static final int OVERHEAD = 2;
  private static final int MAX_COMPOUND_MESSAGES = 255;
  private static final int MAX_DATAGRAM_BYTES = 1 << 17;
  private static final int MAX_DEPTH = 5;

  private int decompressionBudget = MAX_DATAGRAM_BYTES;

  private Envelopes() {}

  /** Combines at most 255 messages into one. */
  public static byte[] compound(List<byte[]> messages) {
    if (messages.size() == 1) {
      return messages.getFirst();
    }
    if (messages.size() > MAX_COMPOUND_MESSAGES) {
      throw new IllegalArgumentException(messages.size() + " messages in one");
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(Type.COMPOUND);
    out.write(messages.size());
    for (byte[] message : messages) {
      out.write(message.length >> Byte.SIZE);
      out.write(message.length);
    }
    messages.forEach(out::writeBytes);
    return out.toByteArray();
  }

  /** Returns all messages of a datagram. */
  public static List<Message> datagram(byte[] plain) throws Malformed {
    List<Message> messages = new ArrayList<>();
    new Envelopes().open(ByteBuffer.wrap(plain), 0, messages);
    return messages;
  }

  /** Returns the message received by TCP. */
  public static Message stream(byte[] plain) throws Malformed {
    ByteBuffer in = ByteBuffer.wrap(plain);
    int type = type(in);
    if (type == Type.COMPRESSED) {
      in = ByteBuffer.wrap(decompress(in, MAX_STREAM_BYTES));
      type = type(in);
    }
    return MessageReader.stream(type, in);
  }

  private void open(ByteBuffer in, int depth, List<Message> messages) throws Malformed {
    if (depth == MAX_DEPTH) {
      throw new Malformed("envelopes are nested too deeply");
    }
    int type = type(in);
    switch (type) {
      case Type.CHECKED -> open(checked(in), depth + 1, messages);
      case Type.COMPRESSED -> {
        byte[] expanded = decompress(in, decompressionBudget);
        decompressionBudget -= expanded.length;
        open(ByteBuffer.wrap(expanded), depth + 1, messages);
      }
      case Type.COMPOUND -> {
        for (ByteBuffer part : parts(in)) {
          open(part, depth + 1, messages);
        }
      }
      default -> messages.add(MessageReader.datagram(type, in));
    }
  }

  private static int type(ByteBuffer in) throws Malformed {
    require(in, 1);
    return in.get() & 0xFF;
  }

  private static ByteBuffer checked(ByteBuffer in) throws Malformed {
    require(in, Integer.BYTES);
    int expected = in.getInt();
    CRC32 sum = new CRC32();
    sum.update(in.duplicate());
    if ((int) sum.getValue() != expected) {
      throw new Malformed("damaged");
    }
    return in;
  }

  private static byte[] decompress(ByteBuffer in, int maxBytes) throws Malformed {
    Fields fields = new Unpacker(in).map();
    if (fields.number("Algo") != 0) {
      throw new Malformed("compressed by an unknown method");
    }
    return Lzw.decompress(fields.bytes("Buf"), maxBytes);
  }

  private static List<ByteBuffer> parts(ByteBuffer in) throws Malformed {
    int[] lengths = new int[type(in)];
    require(in, (long) OVERHEAD * lengths.length);
    for (int i = 0; i < lengths.length; i++) {
      lengths[i] = Short.toUnsignedInt(in.getShort());
    }
    List<ByteBuffer> parts = new ArrayList<>();
    for (int length : lengths) {
      require(in, length);
      parts.add(in.slice(in.position(), length));
      in.position(in.position() + length);
    }
    return parts;
  }

  private static void require(ByteBuffer in, long bytes) throws Malformed {
    if (in.remaining() < bytes) {
      throw new Malformed("truncated");
    }
  }

  /** Parses a single unwrapped message. */
  private static final class MessageReader {

    private MessageReader() {}

    /** Parses the UDP format. */
    static Message datagram(int type, ByteBuffer body) throws Malformed {
      return type == Type.USER ? new User(ByteString.copyFrom(body)) : read(type, new Unpacker(body));
    }

    /** Parses the TCP format. */
    static Message stream(int type, ByteBuffer body) throws Malformed {
      Unpacker unpacker = new Unpacker(body);
      return type == Type.USER ? new User(rest(unpacker, unpacker.map().number("UserMsgLen"))) : read(type, unpacker);
    }

    private static Message read(int type, Unpacker unpacker) throws Malformed {
      Fields fields = unpacker.map();
      return switch (type) {
        case Type.PING -> new Ping(fields.number("SeqNo"), fields.text("Node"), fields.text("SourceNode"), source(fields));
        case Type.INDIRECT_PING -> new IndirectPing(fields.number("SeqNo"), fields.text("Node"),
            new Address(Address.ip(fields.bytes("Target")), fields.port("Port")), fields.flag("Nack"), fields.text("SourceNode"),
            source(fields));
        case Type.ACK -> new Ack(fields.number("SeqNo"));
        case Type.NACK -> new Nack(fields.number("SeqNo"));
        case Type.ALIVE -> member(fields, "Node");
        case Type.SUSPECT -> new Suspect(fields.text("Node"), fields.number("Incarnation"), fields.text("From"));
        case Type.DEAD -> new Dead(fields.text("Node"), fields.number("Incarnation"), fields.text("From"));
        case Type.PUSH_PULL -> pushPull(fields, unpacker);
        case Type.ERROR -> new ErrorResponse(fields.text("Error"));
        default -> throw new Malformed("of an unknown type");
      };
    }

    private static Optional<Address> source(Fields fields) throws Malformed {
      byte[] ip = fields.bytes("SourceAddr");
      return ip.length == 0 ? Optional.empty() : Optional.of(new Address(Address.ip(ip), fields.port("SourcePort")));
    }

    private static Alive member(Fields fields, String nameField) throws Malformed {
      return new Alive(fields.text(nameField), new Address(Address.ip(fields.bytes("Addr")), fields.port("Port")),
          fields.number("Incarnation"), ByteString.copyFrom(fields.bytes("Meta")), ByteString.copyFrom(fields.bytes("Vsn")));
    }

    private static PushPull pushPull(Fields header, Unpacker unpacker) throws Malformed {
      List<KnownMember> members = new ArrayList<>();
      for (long i = header.number("Nodes"); i > 0; i--) {
        Fields fields = unpacker.map();
        members.add(new KnownMember(member(fields, "Name"), health(fields.number("State"))));
      }
      return new PushPull(header.flag("Join"), members, rest(unpacker, header.number("UserStateLen")));
    }

    private static Health health(long number) throws Malformed {
      for (Health health : Health.values()) {
        if (health.number == number) {
          return health;
        }
      }
      throw new Malformed("State is out of range");
    }

    private static ByteString rest(Unpacker unpacker, long length) throws Malformed {
      ByteBuffer rest = unpacker.rest();
      if (length > rest.remaining()) {
        throw new Malformed("truncated");
      }
      return ByteString.copyFrom(rest, (int) length);
    }
  }

  /**
   * Decompresses LZW as in GIF files, least significant bit first (docs/reference/gossip.md, 2.3). Each code means a byte, or a
   * piece of the output so far: that of an earlier code plus the byte after it. So a piece is stored as its start and length, and
   * may be copied before its last byte is written.
   */
  static final class Lzw {

    private static final int CLEAR = 256;
    private static final int END = 257;
    private static final int FIRST_WIDTH = 9;
    private static final int LAST_WIDTH = 12;
    private static final int CODES = 1 << LAST_WIDTH;

    private final byte[] in;
    private int position;
    private int bits;
    private int bitCount;

    private final int[] starts = new int[CODES];
    private final int[] lengths = new int[CODES];
    private int last = END;
    private int width = FIRST_WIDTH;

    private final int maxBytes;
    private byte[] text;
    private int size;

    private Lzw(byte[] in, int maxBytes) {
      this.in = in;
      this.maxBytes = maxBytes;
      this.text = new byte[Math.min(maxBytes, 4 * in.length)];
    }

    /** @param maxBytes maximum output size; larger data is rejected before it is written */
    static byte[] decompress(byte[] compressed, int maxBytes) throws Malformed {
      return new Lzw(compressed, maxBytes).decompress();
    }

    private byte[] decompress() throws Malformed {
      for (int code = next(); code != END; code = next()) {
        if (code == CLEAR) {
          last = END;
          width = FIRST_WIDTH;
        } else {
          int start = size;
          append(code);
          remember(start, size - start + 1);
        }
      }
      return Arrays.copyOf(text, size);
    }

    private void append(int code) throws Malformed {
      require(code <= last || code < CLEAR);
      int length = code < CLEAR ? 1 : lengths[code];
      require(length <= maxBytes - size);
      if (size + length > text.length) {
        text = Arrays.copyOf(text, Math.min(maxBytes, 2 * (size + length)));
      }
      if (code < CLEAR) {
        text[size++] = (byte) code;
      } else {
        for (int from = starts[code]; from < starts[code] + length; from++) {
          text[size++] = text[from];
        }
      }
    }

    private void remember(int start, int length) {
      if (last + 1 < CODES) {
        last++;
        starts[last] = start;
        lengths[last] = length;
        if (last == 1 << width) {
          width++;
        }
      }
    }

    private int next() throws Malformed {
      while (bitCount < width) {
        require(position < in.length);
        bits |= (in[position++] & 0xFF) << bitCount;
        bitCount += Byte.SIZE;
      }
      int code = bits & (1 << width) - 1;
      bits >>>= width;
      bitCount -= width;
      return code;
    }

    private static void require(boolean condition) throws Malformed {
      if (!condition) {
        throw new Malformed("cannot be decompressed");
      }
    }
  }
}
