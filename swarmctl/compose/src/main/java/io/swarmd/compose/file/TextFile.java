package io.swarmd.compose.file;

import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/** Decodes text files in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark, and with any line endings. */
public final class TextFile {

  private static final Charset UTF_32LE = StandardCharsets.UTF_32LE;
  private static final Charset UTF_32BE = StandardCharsets.UTF_32BE;
  /** Half of a surrogate pair, which no valid text has alone. */
  private static final char DAMAGED = '\uDFFF';

  private TextFile() {}

  /**
   * Returns the text with LF line endings.
   *
   * @param file the file name for messages
   */
  public static String decode(byte[] bytes, String file) {
    return decode(bytes, file, CodingErrorAction.REPORT);
  }

  /** Marks bytes that are not UTF-8, so that the reader can ignore them in comments. See {@link #isDamaged}. */
  public static String decodeLeniently(byte[] bytes, String file) {
    return decode(bytes, file,
        charset(bytes).equals(StandardCharsets.UTF_8) ? CodingErrorAction.REPLACE : CodingErrorAction.REPORT);
  }

  /** Whether this part of a text from {@link #decodeLeniently} had bytes that are not UTF-8. */
  public static boolean isDamaged(String part) {
    return part.codePoints().anyMatch(c -> c == DAMAGED);
  }

  public static String advice(Charset charset) {
    return "this line is not in " + charset + ": save the file as UTF-8";
  }

  private static String decode(byte[] bytes, String file, CodingErrorAction onError) {
    Charset charset = charset(bytes);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharsetDecoder decoder = charset.newDecoder().replaceWith(String.valueOf(DAMAGED))
        .onMalformedInput(onError).onUnmappableCharacter(onError);
    CharBuffer out = CharBuffer.allocate((int) (bytes.length * (double) decoder.maxCharsPerByte()) + 1);
    CoderResult result = decoder.decode(in, out, true);
    out.flip();
    if (result.isError()) {
      int line = 1 + (int) out.chars().filter(c -> c == '\n').count();
      throw new ComposeException(new Problem(new Place(file, line), "", advice(charset)));
    }
    String text = out.toString();
    return (text.startsWith("\uFEFF") ? text.substring(1) : text).replace("\r\n", "\n").replace('\r', '\n');
  }

  /** Detects the charset by the byte-order mark, or else by the zero bytes of the first character, which is ASCII. */
  private static Charset charset(byte[] bytes) {
    int a = at(bytes, 0);
    int b = at(bytes, 1);
    int c = at(bytes, 2);
    int d = at(bytes, 3);
    if (a == 0xFF && b == 0xFE) {
      return c == 0 && d == 0 && bytes.length > 3 ? UTF_32LE : StandardCharsets.UTF_16LE;
    }
    if (a == 0xFE && b == 0xFF) {
      return StandardCharsets.UTF_16BE;
    }
    if (a == 0 && b == 0) {
      return UTF_32BE;
    }
    if (a == 0) {
      return StandardCharsets.UTF_16BE;
    }
    if (b == 0) {
      return c == 0 && d == 0 ? UTF_32LE : StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int at(byte[] bytes, int index) {
    return index < bytes.length ? bytes[index] & 0xFF : -1;
  }
}
