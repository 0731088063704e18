package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Builds a netlink message: a header, the fixed fields of its type, and attributes. */
final class Message {

  static final int REQUEST = 0x1;
  static final int ACKNOWLEDGE = 0x4;
  static final int DUMP = 0x300;
  static final int REPLACE = 0x100;
  static final int EXCLUSIVE = 0x200;
  static final int CREATE = 0x400;
  static final int APPEND = 0x800;

  static final int HEADER_BYTES = 16;
  private static final int SEQUENCE_AT = 8;
  private static final int MAX_BYTES = 1024;
  private static final int NESTED = 0x8000;

  private final ByteBuffer bytes;

  Message(int type, int flags) {
    this(type, flags, MAX_BYTES);
  }

  /** @param maxBytes the size of the buffer, for long messages */
  Message(int type, int flags, int maxBytes) {
    bytes = ByteBuffer.allocate(maxBytes).order(ByteOrder.nativeOrder());
    bytes.putInt(0).putShort((short) type).putShort((short) (flags | REQUEST)).putInt(0).putInt(0);
  }

  /** Adds fields of one byte each. */
  Message bytes(int... values) {
    for (int value : values) {
      bytes.put((byte) value);
    }
    return this;
  }

  /** Adds encoded bytes. */
  Message raw(byte[] written) {
    bytes.put(written);
    return this;
  }

  /** Adds fields of two bytes each. */
  Message shorts(int... values) {
    for (int value : values) {
      bytes.putShort((short) value);
    }
    return this;
  }

  /** Adds fields of four bytes each. */
  Message integers(int... values) {
    for (int value : values) {
      bytes.putInt(value);
    }
    return this;
  }

  Message attribute(int type, int value) {
    return nested(type, 0, inside -> bytes.putInt(value));
  }

  /** Adds a number of two bytes. */
  Message attribute(int type, short value) {
    return nested(type, 0, inside -> bytes.putShort(value));
  }

  Message attribute(int type, byte[] value) {
    return nested(type, 0, inside -> bytes.put(value));
  }

  Message attribute(int type, String text) {
    return nested(type, 0, inside -> bytes.put(text.getBytes(StandardCharsets.UTF_8)).put((byte) 0));
  }

  Message attribute(int type, IpAddress address) {
    return attribute(type, address.bytes());
  }

  /** Adds an attribute that contains fields or other attributes. */
  Message nested(int type, Consumer<Message> content) {
    return nested(type, NESTED, content);
  }

  /**
   * Returns the encoded message.
   *
   * @param sequence the number that identifies its response
   */
  byte[] encode(int sequence) {
    bytes.putInt(0, bytes.position()).putInt(SEQUENCE_AT, sequence);
    byte[] whole = new byte[bytes.position()];
    bytes.get(0, whole);
    return whole;
  }

  private Message nested(int type, int flag, Consumer<Message> content) {
    int start = bytes.position();
    bytes.putShort((short) 0).putShort((short) (type | flag));
    content.accept(this);
    bytes.putShort(start, (short) (bytes.position() - start));
    while (bytes.position() % 4 != 0) {
      bytes.put((byte) 0);
    }
    return this;
  }
}
