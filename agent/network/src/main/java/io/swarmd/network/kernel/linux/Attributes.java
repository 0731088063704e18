package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MacAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the attributes of a netlink message without copying them. */
final class Attributes {

  private static final int HEADER_BYTES = 4;
  private static final int TYPE_MASK = 0x3FFF;
  private static final int MAC_BYTES = 6;

  private final ByteBuffer bytes;

  /** @param fixedBytes the length of the message's fixed fields, which come before the attributes */
  Attributes(ByteBuffer message, int fixedBytes) {
    this.bytes = message.slice(fixedBytes, message.limit() - fixedBytes).order(ByteOrder.nativeOrder());
  }

  boolean has(int type) {
    return find(type).isPresent();
  }

  /** Returns a number of one, two or four bytes, or zero when it is missing. */
  int integer(int type) {
    return find(type).map(value -> switch (value.limit()) {
      case 1 -> value.get(0) & 0xFF;
      case 2 -> value.getShort(0) & 0xFFFF;
      default -> value.getInt(0);
    }).orElse(0);
  }

  /** Returns a port number, which is in network byte order, or zero when it is missing. */
  int port(int type) {
    return find(type).map(value -> value.order(ByteOrder.BIG_ENDIAN).getShort(0) & 0xFFFF).orElse(0);
  }

  Optional<String> text(int type) {
    return find(type).map(value -> {
      byte[] text = new byte[value.limit()];
      value.get(text);
      int end = text.length > 0 && text[text.length - 1] == 0 ? text.length - 1 : text.length;
      return new String(text, 0, end, StandardCharsets.UTF_8);
    });
  }

  Optional<IpAddress> address(int type) {
    return find(type).map(value -> value.order(ByteOrder.BIG_ENDIAN)).map(value -> value.limit() == 4
        ? IpAddress.ofIpv4(value.getInt(0))
        : new IpAddress(value.getLong(0), value.getLong(8)));
  }

  /** Returns a MAC address, or empty when the interface has none or an address of another kind. */
  Optional<MacAddress> mac(int type) {
    return find(type).filter(value -> value.limit() == MAC_BYTES).map(value -> value.order(ByteOrder.BIG_ENDIAN))
        .map(value -> new MacAddress((value.getShort(0) & 0xFFFFL) << 32 | value.getInt(2) & 0xFFFF_FFFFL));
  }

  /** Returns the bytes of an attribute, which must exist. */
  byte[] raw(int type) {
    ByteBuffer value = find(type).orElseThrow();
    byte[] copy = new byte[value.limit()];
    value.get(copy);
    return copy;
  }

  /** Returns the attributes nested in this one, or none when it is missing. */
  Attributes nested(int type) {
    return new Attributes(find(type).orElseGet(() -> ByteBuffer.allocate(0)), 0);
  }

  /** Returns the nested attributes of each list element with this type. */
  List<Attributes> all(int type) {
    List<Attributes> all = new ArrayList<>();
    int length;
    for (int at = 0; at + HEADER_BYTES <= bytes.limit(); at += length + 3 & ~3) {
      length = bytes.getShort(at) & 0xFFFF;
      if (length < HEADER_BYTES || at + length > bytes.limit()) {
        break;
      }
      if ((bytes.getShort(at + 2) & TYPE_MASK) == type) {
        all.add(new Attributes(bytes.slice(at + HEADER_BYTES, length - HEADER_BYTES), 0));
      }
    }
    return all;
  }

  private Optional<ByteBuffer> find(int type) {
    int at = 0;
    while (at + HEADER_BYTES <= bytes.limit()) {
      int length = bytes.getShort(at) & 0xFFFF;
      if (length < HEADER_BYTES || at + length > bytes.limit()) {
        return Optional.empty();
      }
      if ((bytes.getShort(at + 2) & TYPE_MASK) == type) {
        return Optional.of(bytes.slice(at + HEADER_BYTES, length - HEADER_BYTES).order(ByteOrder.nativeOrder()));
      }
      at += length + 3 & ~3;
    }
    return Optional.empty();
  }
}
