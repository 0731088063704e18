package io.swarmd.gossip.wire;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The fields of a message. Missing or nil fields are returned as empty, zero or false, because different versions leave out
 * different fields.
 */
record Fields(Map<String, Object> byName) {

  private static final byte[] NO_BYTES = {};

  static String text(byte[] utf8) {
    return new String(utf8, StandardCharsets.UTF_8);
  }

  byte[] bytes(String name) throws Malformed {
    return get(name, NO_BYTES);
  }

  String text(String name) throws Malformed {
    return text(bytes(name));
  }

  boolean flag(String name) throws Malformed {
    return get(name, Boolean.FALSE);
  }

  /** Returns a number from 0 to 2^32 - 1. */
  long number(String name) throws Malformed {
    long value = get(name, 0L);
    if (value < 0 || value > 0xFFFF_FFFFL) {
      throw new Malformed(name + " is out of range");
    }
    return value;
  }

  int port(String name) throws Malformed {
    long value = number(name);
    if (value > 0xFFFF) {
      throw new Malformed(name + " is out of range");
    }
    return (int) value;
  }

  /** Rejects a field of the wrong type. */
  @SuppressWarnings("unchecked")
  private <T> T get(String name, T defaultValue) throws Malformed {
    Object value = byName.getOrDefault(name, defaultValue);
    if (!defaultValue.getClass().isInstance(value)) {
      throw new Malformed(name + " has the wrong type");
    }
    return (T) value;
  }
}
