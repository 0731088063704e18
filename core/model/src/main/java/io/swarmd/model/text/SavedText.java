package io.swarmd.model.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Decodes text that users saved in a file. Windows and editors may add a byte-order mark or use UTF-16; that does not change its
 * meaning. Never used for users' own data, such as a secret's. Pure.
 */
public final class SavedText {

  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final byte[] LITTLE_ENDIAN_MARK = {(byte) 0xff, (byte) 0xfe};
  private static final byte[] BIG_ENDIAN_MARK = {(byte) 0xfe, (byte) 0xff};

  private SavedText() {}

  /**
   * The text without a byte-order mark; keeps its line ends.
   *
   * @throws IllegalArgumentException when it is not text; the message continues a sentence that starts with the name of the file
   */
  public static String of(byte[] file) {
    Charset charset = charset(file);
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer from = ByteBuffer.wrap(file);
    CharBuffer text = CharBuffer.allocate(file.length + 1);
    boolean whole = !decoder.decode(from, text, true).isError();
    text.flip();
    String read = text.toString();
    if (!whole || read.indexOf('\0') >= 0) {
      long line = read.chars().limit(whole ? read.indexOf('\0') : read.length()).filter(c -> c == '\n').count() + 1;
      throw new IllegalArgumentException("is not text in UTF-8 (line " + line + "): save it as UTF-8");
    }
    return read.startsWith("\ufeff") ? read.substring(1) : read;
  }

  /** Converts marked files to UTF-8 without a mark; returns all others unchanged. */
  public static byte[] inUtf8(byte[] file) {
    if (isUtf16(file)) {
      String text = new String(file, charset(file));
      return (text.startsWith("\ufeff") ? text.substring(1) : text).getBytes(StandardCharsets.UTF_8);
    }
    return startsWith(file, UTF_8_MARK) ? Arrays.copyOfRange(file, UTF_8_MARK.length, file.length) : file;
  }

  /** Whether it was saved as UTF-16. */
  public static boolean isUtf16(byte[] file) {
    return !charset(file).equals(StandardCharsets.UTF_8);
  }

  /** Text contains no zero bytes, so if every second byte is zero, it is UTF-16 without a mark. */
  private static Charset charset(byte[] file) {
    if (startsWith(file, LITTLE_ENDIAN_MARK) || zerosFrom(1, file)) {
      return StandardCharsets.UTF_16LE;
    }
    return startsWith(file, BIG_ENDIAN_MARK) || zerosFrom(0, file) ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
  }

  private static boolean zerosFrom(int first, byte[] file) {
    return file.length >= 4 && file[first] == 0 && file[first + 2] == 0 && file[1 - first] != 0 && file[3 - first] != 0;
  }

  private static boolean startsWith(byte[] file, byte[] mark) {
    return file.length >= mark.length && Arrays.equals(file, 0, mark.length, mark, 0, mark.length);
  }
}
