package io.swarmd.agent.access;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reduces an error page to what a person would read of it. Pure. */
final class ErrorPage {

  /** Pages often begin with several kilobytes of styles. */
  static final int MAX_BYTES = 16 << 10;
  private static final int MAX_LENGTH = 200;
  private static final Pattern INVISIBLE = Pattern.compile("(?is)<(style|script)\\b.*?(</\\1>|$)|<[a-z/!?][^<>]*+(>|$)");

  private ErrorPage() {}

  /** One line. */
  static String summary(byte[] start) {
    String text = INVISIBLE.matcher(new String(start, StandardCharsets.UTF_8)).replaceAll(" ")
        .replaceAll("[\\s\\p{Cc}]+", " ").strip();
    return text.codePointCount(0, text.length()) <= MAX_LENGTH ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH)) + "...";
  }
}
