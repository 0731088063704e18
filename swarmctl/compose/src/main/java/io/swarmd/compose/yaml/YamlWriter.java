package io.swarmd.compose.yaml;

import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value.Date;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Reset;
import io.swarmd.compose.yaml.Value.Scalar;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;

/** Writes YAML as Compose does: in blocks, with quotes only where a parser would not read a string. */
public final class YamlWriter {

  /** The booleans of YAML 1.1, which many parsers still read as such. */
  private static final Set<String> YAML_1_1_BOOLEANS = Set.of("y", "Y", "yes", "Yes", "YES", "on", "On", "ON",
      "n", "N", "no", "No", "NO", "off", "Off", "OFF");
  private static final Pattern YAML_1_1_NUMBER = Pattern.compile("[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\\.[0-9_]*)?");
  private static final String INDICATORS = "#,[]{}&*!|>'\"%@`";

  private final StringBuilder out = new StringBuilder();

  private YamlWriter() {}

  /** Dollar signs in texts are doubled, so that no reader takes them for variables. */
  public static String write(Fields document) {
    YamlWriter writer = new YamlWriter();
    writer.fields(document.fields(), 0);
    return writer.out.toString();
  }

  private void fields(SequencedMap<String, Value> fields, int indent) {
    fields.forEach((name, value) -> {
      indent(indent);
      out.append(quoted(name)).append(':');
      below(value, indent + 2);
    });
  }

  private void indent(int indent) {
    // An item's first attribute shares the line of its dash.
    if (!out.isEmpty() && out.charAt(out.length() - 1) != '\n') {
      return;
    }
    out.repeat(" ", indent);
  }

  private void below(Value value, int indent) {
    switch (value) {
      case Fields(SequencedMap<String, Value> fields, Place _) when !fields.isEmpty() -> {
        out.append('\n');
        fields(fields, indent);
      }
      case Items(List<Value> items, Place _) when !items.isEmpty() -> {
        out.append('\n');
        items(items, indent);
      }
      default -> {
        out.append(' ');
        scalar(value, indent);
      }
    }
  }

  private void items(List<Value> items, int indent) {
    for (Value item : items) {
      indent(indent);
      out.append("- ");
      switch (item) {
        case Fields(SequencedMap<String, Value> fields, Place _) when !fields.isEmpty() -> fields(fields, indent + 2);
        case Items(List<Value> inner, Place _) when !inner.isEmpty() -> items(inner, indent + 2);
        default -> scalar(item, indent + 2);
      }
    }
  }

  private void scalar(Value value, int indent) {
    switch (value) {
      case Fields _ -> out.append("{}");
      case Items _ -> out.append("[]");
      case Reset _ -> out.append("null");
      case Replacement(Value by) -> scalar(by, indent);
      case Scalar(Object content, Place _) -> {
        switch (content) {
          case null -> out.append("null");
          case Boolean bool -> out.append(bool);
          case Date date -> out.append(date);
          case Double number -> out.append(number.isNaN() ? ".nan" : number.isInfinite() ? number > 0 ? ".inf" : "-.inf"
              : PlainScalar.text(number));
          case Number number -> out.append(number);
          default -> text(content.toString().replace("$", "$$"), indent);
        }
      }
    }
    out.append('\n');
  }

  private void text(String text, int indent) {
    if (text.indexOf('\n') < 0 || !canBeLiteral(text)) {
      out.append(quoted(text));
      return;
    }
    out.append('|');
    if (text.startsWith(" ") || text.startsWith("\n")) {
      out.append(2);
    }
    boolean ends = text.endsWith("\n");
    out.append(!ends ? "-" : text.endsWith("\n\n") || text.equals("\n") ? "+" : "");
    for (String line : (ends ? text.substring(0, text.length() - 1) : text).split("\n", -1)) {
      out.append('\n');
      if (!line.isEmpty()) {
        out.repeat(" ", indent).append(line);
      }
    }
  }

  private static boolean canBeLiteral(String text) {
    return !text.endsWith(" ") && !text.contains(" \n")
        && text.chars().allMatch(c -> c == '\n' || c == '\t' || isPrintable((char) c));
  }

  private static boolean isPrintable(char c) {
    return c >= ' ' && c < 0x7F || c >= 0xA0 && c != 0xFEFF && c != 0xFFFE && c != 0xFFFF && c != 0x2028 && c != 0x2029;
  }

  /** On one line. */
  private static String quoted(String text) {
    if (!(PlainScalar.read(text) instanceof String) || text.equals("<<") || YAML_1_1_BOOLEANS.contains(text)
        || YAML_1_1_NUMBER.matcher(text).matches() || !text.chars().allMatch(c -> isPrintable((char) c))) {
      return inDoubleQuotes(text);
    }
    return canBePlain(text) ? text : "'" + text.replace("'", "''") + "'";
  }

  private static boolean canBePlain(String text) {
    char first = text.charAt(0);
    boolean second = text.length() > 1 && text.charAt(1) != ' ';
    return first != ' ' && !text.endsWith(" ") && !text.endsWith(":") && !text.contains(": ") && !text.contains(" #")
        && INDICATORS.indexOf(first) < 0 && (second || "-?:".indexOf(first) < 0)
        && !text.startsWith("---") && !text.startsWith("...");
  }

  private static String inDoubleQuotes(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> quoted.append("\\\"");
        case '\\' -> quoted.append("\\\\");
        case '\n' -> quoted.append("\\n");
        case '\t' -> quoted.append("\\t");
        case '\r' -> quoted.append("\\r");
        default -> quoted.append(isPrintable(c) ? String.valueOf(c) : String.format("\\u%04X", (int) c));
      }
    }
    return quoted.append('"').toString();
  }
}
