package io.swarmd.compose.variables;

import io.swarmd.compose.file.TextFile;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.problem.Report;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Reads {@code .env}, {@code env_file} and {@code label_file}: lines such as {@code NAME=value}, with comments, quotes, and
 * variables outside of single quotes.
 */
public final class EnvFile {

  private static final long MAX_MEBIBYTES = 16;
  private static final String BLANKS = "\t\u000B\f\r \u0085\u00A0";

  private final String text;
  private final String file;
  private final UnaryOperator<String> outer;
  private final Map<String, String> values;
  private final Set<String> unset = new LinkedHashSet<>();
  private int firstUnset;
  private int at;
  private long size;

  private EnvFile(String text, String file, UnaryOperator<String> outer, Map<String, String> earlier) {
    this.text = text;
    this.file = file;
    this.outer = outer;
    this.values = new LinkedHashMap<>(earlier);
  }

  /**
   * @param file the file name for messages
   * @param outer variables that take precedence in interpolation, and supply names without a value
   * @param earlier variables from earlier files
   * @param report receives referenced but unset variables, such as the parts of a password with dollar signs
   * @return the earlier variables, overridden by this file
   */
  public static Map<String, String> read(String text, String file, UnaryOperator<String> outer, Map<String, String> earlier,
      Report report) {
    EnvFile reader = new EnvFile(text, file, outer, earlier);
    while (reader.skipToName()) {
      reader.line();
    }
    Place first = reader.place(reader.firstUnset);
    reader.unset.forEach(name -> report.unset(first, name));
    return reader.values;
  }

  /** The format {@code raw}: values are literal, including quotes and dollar signs, and only whole lines are comments. */
  public static Map<String, String> readRaw(String text, String file, UnaryOperator<String> outer, Map<String, String> earlier) {
    EnvFile reader = new EnvFile(text, file, outer, earlier);
    text.lines().forEach(line -> {
      String trimmed = line.stripLeading();
      if (!trimmed.isEmpty() && !trimmed.startsWith("#")) {
        reader.requireUtf8(trimmed);
        int equals = trimmed.indexOf('=');
        String name = equals < 0 ? trimmed : trimmed.substring(0, equals);
        if (name.isBlank() || !name.equals(name.strip()) || name.indexOf(' ') >= 0) {
          throw reader.failed("'" + name + "' is not a valid variable name: write NAME=value");
        }
        reader.put(name, equals < 0 ? outer.apply(name) : trimmed.substring(equals + 1));
      }
      reader.at = Math.min(text.length(), reader.at + line.length() + 1);
    });
    return reader.values;
  }

  private void put(String name, String value) {
    if (value != null) {
      requireUtf8(value);
      values.put(name, value);
      size += value.length();
      if (size > MAX_MEBIBYTES << 20) {
        throw failed("the values in this file expand to more than " + MAX_MEBIBYTES + " MiB");
      }
    }
  }

  private ComposeException failed(String cause) {
    return new ComposeException(new Problem(place(at), "", cause));
  }

  private Place place(int index) {
    return new Place(file, 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count());
  }

  private void requireUtf8(String part) {
    if (TextFile.isDamaged(part)) {
      throw failed(TextFile.advice(StandardCharsets.UTF_8));
    }
  }

  private boolean skipToName() {
    while (at < text.length()
        && (Character.isWhitespace(text.charAt(at)) || isBlank(text.charAt(at)) || text.charAt(at) == '#')) {
      at = text.charAt(at) == '#' ? endOfLine() : at + 1;
    }
    return at < text.length();
  }

  private int endOfLine() {
    int end = text.indexOf('\n', at);
    return end < 0 ? text.length() : end;
  }

  private static boolean isBlank(char c) {
    return BLANKS.indexOf(c) >= 0;
  }

  private void skipBlanks() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
  }

  private void line() {
    if (text.startsWith("export", at) && at + 6 < text.length() && isBlank(text.charAt(at + 6))) {
      at += 6;
      skipBlanks();
    }
    int start = at;
    int end = endOfLine();
    while (at < end && text.charAt(at) != '=' && text.charAt(at) != ':') {
      char c = text.charAt(at);
      if (!isBlank(c) && !Character.isLetterOrDigit(c) && "_.-[]".indexOf(c) < 0) {
        requireUtf8(text.substring(start, at + 1));
        throw failed("'" + c + "' cannot be in the name of a variable: write NAME=value");
      }
      at++;
    }
    String name = text.substring(start, at).strip();
    if (name.chars().anyMatch(c -> isBlank((char) c))) {
      throw failed("the name '" + name + "' contains a space: write NAME=value, with one variable per line");
    }
    if (at == end) {
      put(name, outer.apply(name));
      return;
    }
    if (name.isEmpty()) {
      throw failed("there is no name in front of '" + text.charAt(at) + "': write NAME=value");
    }
    at++;
    skipBlanks();
    char quote = at < text.length() ? text.charAt(at) : '\n';
    put(name, quote == '"' || quote == '\'' ? quoted(quote) : unquoted());
  }

  private String unquoted() {
    int end = endOfLine();
    String value = text.substring(at, end);
    int comment = value.indexOf(" #");
    String filled = interpolate((comment < 0 ? value : value.substring(0, comment)).stripTrailing());
    at = end;
    return filled;
  }

  private String quoted(char quote) {
    StringBuilder value = new StringBuilder();
    for (int i = at + 1; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == quote) {
        String filled = quote == '"' ? interpolate(unescape(value.toString())) : value.toString();
        at = i + 1;
        return filled;
      }
      if (c == '\\' && i + 1 < text.length()) {
        i++;
        if (text.charAt(i) != quote) {
          value.append('\\');
        }
        value.append(text.charAt(i));
      } else {
        value.append(c);
      }
    }
    throw failed("the quote " + quote + " is not closed");
  }

  private String interpolate(String value) {
    try {
      return Template.interpolate(value, name -> {
        String found = outer.apply(name);
        return found == null ? values.get(name) : found;
      }, name -> {
        firstUnset = unset.isEmpty() ? at : firstUnset;
        unset.add(name);
      });
    } catch (Template.Failure failure) {
      throw failed(failure.getMessage());
    }
  }

  /** Resolves the escapes of double-quoted values, such as {@code \n}. Unknown escapes are kept. */
  private static String unescape(String value) {
    if (value.indexOf('\\') < 0) {
      return value;
    }
    StringBuilder text = new StringBuilder(value.length());
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      char next = c == '\\' && i + 1 < value.length() ? value.charAt(i + 1) : ' ';
      String escaped = switch (next) {
        case 'a' -> "\u0007";
        case 'b' -> "\b";
        case 'f' -> "\f";
        case 'n' -> "\n";
        case 'r' -> "\r";
        case 't' -> "\t";
        case 'v' -> "\u000B";
        case '\\' -> "\\";
        case '"' -> "\"";
        case '$' -> "$$";
        default -> null;
      };
      if (c == '\\' && next == '0' && i + 4 < value.length() && value.substring(i + 2, i + 5).matches("[0-3][0-7]{2}")) {
        text.append((char) Integer.parseInt(value.substring(i + 2, i + 5), 8));
        i += 4;
      } else if (c == '\\' && escaped != null) {
        text.append(escaped);
        i++;
      } else {
        text.append(c);
      }
    }
    return text.toString();
  }
}
