package io.swarmd.gossip.wire;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads MessagePack maps, in the old and the new format. It limits the nesting depth, and never allocates more memory than the
 * size of the received data.
 */
final class Unpacker {

  private static final int MAX_DEPTH = 8;

  private final ByteBuffer in;

  Unpacker(ByteBuffer in) {
    this.in = in;
  }

  /** Reads the next map. Its values are {@link Long}, {@link Boolean} or {@code byte[]}; nil and other types are left out. */
  Fields map() throws Malformed {
    return new Fields(entries(mapSize(form()), 0));
  }

  /** Returns the bytes after the last map. */
  ByteBuffer rest() {
    return in.slice();
  }

  private Map<String, Object> entries(long count, int depth) throws Malformed {
    Map<String, Object> entries = new HashMap<>();
    for (long i = 0; i < count; i++) {
      Object key = value(depth);
      Object value = value(depth);
      if (key instanceof byte[] name && value != null) {
        entries.put(Fields.text(name), value);
      }
    }
    return entries;
  }

  private Object value(int depth) throws Malformed {
    int form = form();
    if (form <= 0x7F || form >= 0xE0) {
      return (long) (byte) form;
    }
    if (form >= 0xA0 && form <= 0xBF) {
      return bytes(form & 0x1F);
    }
    return switch (form) {
      case 0xC0 -> null;
      case 0xC2, 0xC3 -> form == 0xC3;
      case 0xC4, 0xD9 -> bytes(number(1));
      case 0xC5, 0xDA -> bytes(number(2));
      case 0xC6, 0xDB -> bytes(number(4));
      case 0xCC -> number(1);
      case 0xCD -> number(2);
      case 0xCE -> number(4);
      case 0xCF, 0xD3 -> number(8);
      case 0xD0 -> (long) (byte) number(1);
      case 0xD1 -> (long) (short) number(2);
      case 0xD2 -> (long) (int) number(4);
      default -> skipped(form, depth);
    };
  }

  /** Skips types that current messages do not use but later ones may. */
  private Object skipped(int form, int depth) throws Malformed {
    if (depth == MAX_DEPTH) {
      throw new Malformed("values are nested too deeply");
    }
    if (form >= 0x90 && form <= 0x9F || form == 0xDC || form == 0xDD) {
      long count = form <= 0x9F ? form & 0xF : number(form == 0xDC ? 2 : 4);
      for (long i = 0; i < count; i++) {
        value(depth + 1);
      }
    } else {
      switch (form) {
        case 0xCA -> bytes(4);
        case 0xCB -> bytes(8);
        default -> entries(mapSize(form), depth + 1);
      }
    }
    return null;
  }

  private long mapSize(int form) throws Malformed {
    if (form >= 0x80 && form <= 0x8F) {
      return form & 0xF;
    }
    return switch (form) {
      case 0xDE -> number(2);
      case 0xDF -> number(4);
      default -> throw new Malformed("no map");
    };
  }

  private int form() throws Malformed {
    return (int) number(1);
  }

  private long number(int bytes) throws Malformed {
    require(bytes);
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | in.get() & 0xFF;
    }
    return value;
  }

  private byte[] bytes(long count) throws Malformed {
    require(count);
    byte[] value = new byte[(int) count];
    in.get(value);
    return value;
  }

  private void require(long count) throws Malformed {
    if (count > in.remaining()) {
      throw new Malformed("truncated");
    }
  }
}
