package io.swarmd.model.text;

import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * Makes text safe to show: control characters are written out, such as {@code \r}, because a terminal would execute them and the
 * reader would not see them. Pure.
 */
public final class VisibleText {

  private VisibleText() {}

  /** A value in a message or table, in one line. */
  public static String value(String text) {
    return escape(text, character -> false);
  }

  /** A complete message, which may contain line ends and tabs. JSON stays equivalent JSON. */
  public static String message(String text) {
    return escape(text, character -> character == '\n' || character == '\t');
  }

  private static String escape(String text, IntPredicate isKept) {
    int at = 0;
    while (at < text.length() && isShown(text.codePointAt(at), isKept)) {
      at += Character.charCount(text.codePointAt(at));
    }
    if (at == text.length()) {
      return text;
    }
    StringBuilder shown = new StringBuilder(text.length() + 8).append(text, 0, at);
    text.substring(at).codePoints().forEach(character -> {
      if (isShown(character, isKept)) {
        shown.appendCodePoint(character);
      } else {
        shown.append(name(character));
      }
    });
    return shown.toString();
  }

  private static boolean isShown(int character, IntPredicate isKept) {
    return character >= ' ' && character < '\u007f' || isKept.test(character) || !isInvisible(character);
  }

  private static String name(int character) {
    return switch (character) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> Character.toString(character).chars().mapToObj(unit -> String.format("\\u%04x", unit))
          .collect(Collectors.joining());
    };
  }

  private static boolean isInvisible(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL, Character.FORMAT, Character.SURROGATE, Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR -> true;
      default -> false;
    };
  }
}
