package io.swarmd.compose.variables;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Text with variables in it: {@code $NAME}, <code>${NAME}</code>, <code>${NAME:-default}</code>, {@code :+} and {@code :?}, and
 * these without colon, for which an empty variable counts as set. A {@code $$} stands for a dollar sign.
 */
public final class Template {

  private static final int MAX_MEBIBYTES = 4;
  private static final int MAX_DEPTH = 100;

  /** A variable in the text cannot be substituted. */
  public static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    Failure(String message) {
      super(message, null, false, false);
    }
  }

  private final UnaryOperator<String> variables;
  private final Consumer<String> unset;
  private int depth;

  private Template(UnaryOperator<String> variables, Consumer<String> unset) {
    this.variables = variables;
    this.unset = unset;
  }

  /**
   * @param variables returns null for unset variables
   * @param unset receives the names of unset variables that have no default
   */
  public static String interpolate(String text, UnaryOperator<String> variables, Consumer<String> unset) throws Failure {
    return text.indexOf('$') < 0 ? text : new Template(variables, unset).interpolate(text);
  }

  private String interpolate(String text) throws Failure {
    if (++depth > MAX_DEPTH) {
      throw new Failure("variables are nested more than " + MAX_DEPTH + " deep");
    }
    StringBuilder filled = new StringBuilder();
    int at = 0;
    for (int dollar = text.indexOf('$'); dollar >= 0; dollar = text.indexOf('$', at)) {
      filled.append(text, at, dollar);
      char next = dollar + 1 < text.length() ? text.charAt(dollar + 1) : ' ';
      if (next == '$') {
        filled.append('$');
        at = dollar + 2;
      } else if (next == '{') {
        int end = end(text, dollar + 1);
        filled.append(braced(text.substring(dollar + 2, end), text));
        at = end + 1;
      } else {
        at = endOfName(text, dollar + 1);
        filled.append(at == dollar + 1 ? "$" : value(text.substring(dollar + 1, at)));
      }
      if (filled.length() > MAX_MEBIBYTES << 20) {
        throw new Failure("variables expand to more than " + MAX_MEBIBYTES + " MiB");
      }
    }
    depth--;
    return filled.append(text, at, text.length()).toString();
  }

  /** The brace that closes this one. Braces of a default, as in JSON, come in pairs; if they do not, the last one closes. */
  private static int end(String text, int brace) throws Failure {
    int open = 0;
    for (int i = brace; i < text.length(); i++) {
      if (text.charAt(i) == '{') {
        open++;
      } else if (text.charAt(i) == '}' && --open == 0) {
        return i;
      }
    }
    int last = text.lastIndexOf('}');
    if (last < brace) {
      throw new Failure("${ has no closing }; use $$ for a literal dollar sign");
    }
    return last;
  }

  private static int endOfName(String text, int start) {
    int end = start;
    while (end < text.length() && isNameChar(text.charAt(end), end == start)) {
      end++;
    }
    return end;
  }

  private static boolean isNameChar(char c, boolean first) {
    return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || !first && c >= '0' && c <= '9';
  }

  private String value(String name) {
    String value = variables.apply(name);
    if (value == null) {
      unset.accept(name);
      return "";
    }
    return value;
  }

  private String braced(String inner, String text) throws Failure {
    int end = endOfName(inner, 0);
    String name = inner.substring(0, end);
    if (end == inner.length() && end > 0) {
      return value(name);
    }
    boolean orEmpty = inner.startsWith(":", end);
    int sign = orEmpty ? end + 1 : end;
    if (end == 0 || sign >= inner.length() || "-+?".indexOf(inner.charAt(sign)) < 0) {
      throw new Failure("${" + inner + "} in \"" + text
          + "\" is not a valid variable: write ${NAME} or ${NAME:-default}, and $$ for a dollar sign");
    }
    String rest = inner.substring(sign + 1);
    String value = variables.apply(name);
    boolean isSet = value != null && !(orEmpty && value.isEmpty());
    return switch (inner.charAt(sign)) {
      case '-' -> isSet ? value : interpolate(rest);
      case '+' -> isSet ? interpolate(rest) : value == null ? "" : value;
      default -> {
        if (!isSet) {
          String why = interpolate(rest);
          throw new Failure("required variable " + name + " is missing a value" + (why.isEmpty() ? "" : ": " + why));
        }
        yield value;
      }
    };
  }
}
