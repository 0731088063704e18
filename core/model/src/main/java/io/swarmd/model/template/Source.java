package io.swarmd.model.template;

import java.nio.charset.StandardCharsets;

/**
 * The text of a template, with positions for error messages.
 *
 * @param bytes one char per byte
 */
record Source(String bytes) {

  private static final int SHOWN_BYTES = 60;

  /** An error at a position, reported with line and column as Go does: lines count from 1, columns are bytes from 0. */
  TemplateFault fault(int at, String message) {
    String before = bytes.substring(0, Math.min(at, bytes.length()));
    long line = 1 + before.chars().filter(character -> character == '\n').count();
    int column = before.length() - (before.lastIndexOf('\n') + 1);
    return new TemplateFault("template: expansion:" + line + ":" + column + ": " + message);
  }

  /** An excerpt of a template for a message: one line of readable text, shortened if it is long. */
  static String shown(String piece) {
    String cut = piece.length() > SHOWN_BYTES ? piece.substring(0, SHOWN_BYTES) + "..." : piece;
    return readable(cut).replaceAll("\\p{Cntrl}", " ");
  }

  /** Decodes bytes as text. */
  static String readable(String bytes) {
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
