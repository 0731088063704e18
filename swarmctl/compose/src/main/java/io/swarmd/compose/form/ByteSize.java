package io.swarmd.compose.form;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A number of bytes, such as {@code 64m}; a k is 1024. */
public record ByteSize(long bytes) {

  private static final Pattern SYNTAX = Pattern.compile("(\\d+(?:\\.\\d+)?) ?([kmgtp]?)i?b?", Pattern.CASE_INSENSITIVE);

  private static final Pattern WHOLE = Pattern.compile("[-+]?\\d{1,18}");

  static ByteSize parse(String text) {
    if (WHOLE.matcher(text).matches()) {
      return new ByteSize(Long.parseLong(text));
    }
    Matcher parts = SYNTAX.matcher(text.strip());
    if (!parts.matches() || Character.isDigit(text.charAt(text.length() - 1))) {
      throw new IllegalArgumentException("must be a size, not \"" + text + "\": write bytes, or a number with k, m or g, as 64m");
    }
    int power = parts.group(2).isEmpty() ? 0 : "kmgtp".indexOf(Character.toLowerCase(parts.group(2).charAt(0))) + 1;
    return new ByteSize((long) (Double.parseDouble(parts.group(1)) * (1L << 10 * power)));
  }

  @Override
  public String toString() {
    return Long.toString(bytes);
  }
}
