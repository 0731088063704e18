package io.swarmd.model.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Parses and writes lists in a single argument: separated by commas, and quoted if a value contains one
 * (control sheet, 17.6).
 */
public final class CommaSeparated {

  private CommaSeparated() {}

  /** The values; none for an empty text. */
  public static List<String> parse(String text) {
    List<String> values = new ArrayList<>();
    if (text.isEmpty()) {
      return values;
    }
    StringBuilder value = new StringBuilder();
    boolean quoted = false;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (quoted && c == '"' && at + 1 < text.length() && text.charAt(at + 1) == '"') {
        value.append(c);
        at++;
      } else if (c == '"' && (quoted || value.isEmpty())) {
        quoted = !quoted;
      } else if (c == ',' && !quoted) {
        values.add(value.toString());
        value.setLength(0);
      } else {
        value.append(c);
      }
    }
    values.add(value.toString());
    return values;
  }

  /** The text that is parsed as these values. */
  public static String text(List<String> values) {
    return values.stream().map(value -> value.contains(",") || value.startsWith("\"")
        ? '"' + value.replace("\"", "\"\"") + '"' : value).collect(Collectors.joining(","));
  }
}
