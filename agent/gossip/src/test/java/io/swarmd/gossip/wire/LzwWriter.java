package io.swarmd.gossip.wire;

import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.Map;

/** Compresses messages as other members do. {@code swarmd} itself sends them uncompressed. */
final class LzwWriter {

  private static final int CLEAR = 256;
  private static final int END = 257;
  private static final int LAST = 4095;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Map<String, Integer> codes = new HashMap<>();
  private int last = END;
  private int width = 9;
  private int bits;
  private int bitCount;

  /** @param clearFirst some versions start with a clear code, which has no effect there */
  static byte[] compress(byte[] text, boolean clearFirst) {
    return new LzwWriter().write(text, clearFirst);
  }

  private byte[] write(byte[] text, boolean clearFirst) {
    if (clearFirst) {
      put(CLEAR);
    }
    String piece = "";
    for (byte value : text) {
      String longer = piece + (char) (value & 0xFF);
      if (longer.length() > 1 && !codes.containsKey(longer)) {
        put(code(piece));
        grow(longer);
        longer = longer.substring(piece.length());
      }
      piece = longer;
    }
    if (!piece.isEmpty()) {
      put(code(piece));
      grow("");
    }
    put(END);
    out.write(bits);
    return out.toByteArray();
  }

  private int code(String piece) {
    return piece.length() == 1 ? piece.charAt(0) : codes.get(piece);
  }

  private void grow(String piece) {
    last++;
    if (last == 1 << width) {
      width++;
    }
    if (last == LAST) {
      put(CLEAR);
      codes.clear();
      last = END;
      width = 9;
    } else {
      codes.put(piece, last);
    }
  }

  private void put(int code) {
    bits |= code << bitCount;
    for (bitCount += width; bitCount >= Byte.SIZE; bitCount -= Byte.SIZE) {
      out.write(bits);
      bits >>>= Byte.SIZE;
    }
  }
}
