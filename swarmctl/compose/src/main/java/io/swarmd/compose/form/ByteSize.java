package io.swarmd.compose.form;

import io.swarmd.model.resource.Amounts;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** A number of bytes, such as {@code 64m}; a k is 1024. */
public record ByteSize(long bytes) {


  private static final Pattern INTEGER_PATTERN = Pattern.compile("[-+]?\\d{1,18}");

  static ByteSize parse(String text) {
    if (INTEGER_PATTERN.matcher(text).matches()) {
      return new ByteSize(Long.parseLong(text));
    }
    Optional<BigDecimal> bytes = Amounts.parseExactBytes(text.strip());
    if (bytes.isEmpty() || Character.isDigit(text.charAt(text.length() - 1))) {
      throw new IllegalArgumentException("must be a size, not \"" + text
          + "\": use bytes, or a number with k, m or g, such as 64m");
    }
    return new ByteSize((long) bytes.get().doubleValue()); // Compose calculates in floating point
  }

  @Override
  public String toString() {
    return Long.toString(bytes);
  }
}
