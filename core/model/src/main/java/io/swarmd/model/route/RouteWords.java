package io.swarmd.model.route;

import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.VisibleText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Splits the label {@code swarmd.route} into routes and words. The value of an option may be in double quotes. Pure. */
public final class RouteWords {

  private static final Pattern BLANK = Pattern.compile("[\\s\\h]");
  private static final Pattern UNQUOTED = Pattern.compile("[!-~&&[^,\"'`]]*+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");
  private static final String OPENING = "=\"";

  private RouteWords() {}

  /** Returns the words of each route, without their quotes. */
  static List<List<String>> split(String label) {
    return parts(label, c -> c == ',').map(PastedText::trimmed).filter(route -> !route.isEmpty()).map(RouteWords::words).toList();
  }

  private static List<String> words(String route) {
    Route.require(route.lines().count() == 1, "a route has a line break: put commas between routes");
    return parts(route, c -> BLANK.matcher(Character.toString(c)).matches()).filter(word -> !word.isEmpty())
        .map(RouteWords::unquote).toList();
  }

  private static String unquote(String word) {
    int opening = word.indexOf('=');
    if (!word.startsWith(OPENING, opening)) {
      return word;
    }
    Route.require(word.endsWith("\""), "'" + VisibleText.value(word) + "' needs a space or comma after its closing quote");
    return word.substring(0, opening + 1) + ESCAPE.matcher(word.substring(opening + 2, word.length() - 1)).replaceAll("$1");
  }

  private static Stream<String> parts(String text, IntPredicate isSeparator) {
    List<String> parts = new ArrayList<>();
    boolean quoted = false;
    boolean escaped = false;
    int start = 0;
    for (int at = 0; at < text.length(); at++) {
      char c = text.charAt(at);
      if (quoted ? c == '"' && !escaped : text.startsWith(OPENING, at - 1)) {
        quoted = !quoted;
      } else if (!quoted && isSeparator.test(c)) {
        parts.add(text.substring(start, at));
        start = at + 1;
      }
      escaped = c == '\\' && !escaped;
    }
    Route.require(!quoted, "a double quote is not closed");
    parts.add(text.substring(start));
    return parts.stream();
  }

  /** Returns the text as the value of an option. */
  public static String quote(String text) {
    return UNQUOTED.matcher(text).matches() ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
