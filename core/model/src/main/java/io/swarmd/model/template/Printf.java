package io.swarmd.model.template;

import io.swarmd.model.template.Value.Decimal;
import io.swarmd.model.template.Value.Fields;
import io.swarmd.model.template.Value.Mapping;
import io.swarmd.model.template.Value.Nothing;
import io.swarmd.model.template.Value.Sequence;
import io.swarmd.model.template.Value.Text;
import io.swarmd.model.template.Value.Truth;
import io.swarmd.model.template.Value.Whole;
import java.util.List;
import java.util.Locale;

/**
 * Go's {@code printf}: a value that a directive cannot print is named in the output, as in {@code %!d(string=x)}. Argument
 * indexes such as {@code %[1]d} are not supported.
 */
final class Printf {

  private static final int NUMBER_MAX = 1_000_000;

  private final String format;
  private final List<Value> arguments;
  private final Budget budget;
  private final StringBuilder output = new StringBuilder();
  private int position;
  private int taken;

  Printf(String format, List<Value> arguments, Budget budget) {
    this.format = format;
    this.arguments = arguments;
    this.budget = budget;
  }

  /** @throws IllegalArgumentException when the output exceeds the limit */
  String formatted() {
    while (position < format.length()) {
      int percent = format.indexOf('%', position);
      int end = percent < 0 ? format.length() : percent;
      put(format.substring(position, end));
      position = end + 1;
      if (percent >= 0) {
        directive();
      }
    }
    if (taken < arguments.size()) {
      put("%!(EXTRA ");
      for (int extra = taken; extra < arguments.size(); extra++) {
        put((extra > taken ? ", " : "") + named(arguments.get(extra)));
      }
      put(")");
    }
    return output.toString();
  }

  private void put(String piece) {
    Printing.append(output, piece, budget);
  }

  private void directive() {
    Layout layout = layout();
    if (position >= format.length()) {
      put("%!(NOVERB)");
      return;
    }
    int length = Math.max(1, Utf8.length(format, position));
    String verb = format.substring(position, position + length);
    position += length;
    if (verb.equals("[")) {
      throw new IllegalArgumentException("printf: arguments are taken in their order, not by number");
    }
    if (verb.equals("%")) {
      put("%");
    } else if (taken >= arguments.size()) {
      put("%!" + verb + "(MISSING)");
    } else {
      Value value = arguments.get(taken++);
      budget.spend(Math.max(0, layout.width()) + (long) Math.max(0, layout.precision()));
      put(printed(value, verb, layout));
    }
  }

  private Layout layout() {
    Layout layout = Layout.NONE;
    while (position < format.length() && "+-# 0".indexOf(format.charAt(position)) >= 0) {
      layout = layout.with(format.charAt(position++));
    }
    layout = layout.wide(number("%!(BADWIDTH)"));
    if (position < format.length() && format.charAt(position) == '.') {
      position++;
      layout = layout.precise(Math.max(0, number("%!(BADPREC)")));
    }
    return layout;
  }

  /** A number in the format, or the next argument for a star; -1 when there is none. */
  private int number(String complaint) {
    if (position < format.length() && format.charAt(position) == '*') {
      position++;
      Value given = taken < arguments.size() ? arguments.get(taken++) : Value.NOTHING;
      if (given instanceof Whole(long number) && Math.abs(number) <= NUMBER_MAX) {
        return (int) number;
      }
      put(complaint);
      return -1;
    }
    int begin = position;
    long number = 0;
    while (position < format.length() && format.charAt(position) >= '0' && format.charAt(position) <= '9') {
      number = Math.min(number * 10 + format.charAt(position++) - '0', NUMBER_MAX + 1);
    }
    if (number > NUMBER_MAX) {
      put(complaint);
      return -1;
    }
    return position == begin ? -1 : (int) number;
  }

  private String printed(Value value, String verb, Layout layout) {
    if (verb.equals("T")) {
      return layout.padded(value.type());
    }
    char letter = verb.length() == 1 ? verb.charAt(0) : '?';
    String printed = switch (value) {
      case Text(String bytes) -> text(bytes, letter, layout);
      case Whole(long number) -> layout.whole(number, letter);
      case Decimal(double number) -> layout.decimal(number, letter);
      case Truth(boolean holds) -> letter == 'v' || letter == 't' ? layout.padded(Boolean.toString(holds)) : "";
      case Nothing ignored -> letter == 'v' ? layout.padded("<nil>") : "%!" + verb + "(<nil>)";
      case Mapping ignored -> structured(value, letter, layout);
      case Sequence ignored -> structured(value, letter, layout);
      case Fields ignored -> structured(value, letter, layout);
    };
    boolean understood = !printed.isEmpty() || value instanceof Text && "vsqxX".indexOf(letter) >= 0
        || value instanceof Whole;
    return understood ? printed : "%!" + verb + "(" + named(value) + ")";
  }

  private String structured(Value value, char letter, Layout layout) {
    return letter == 'v' || letter == 's' ? layout.padded(Printing.plain(value, budget)) : "";
  }

  private String text(String bytes, char letter, Layout layout) {
    String wanted = layout.precision() >= 0 ? Utf8.first(bytes, layout.precision()) : bytes;
    return switch (letter) {
      case 'v', 's' -> layout.padded(wanted);
      case 'q' -> layout.padded(Escapes.quoted(wanted, budget));
      case 'x', 'X' -> {
        StringBuilder hex = new StringBuilder();
        String digits = letter == 'x' ? "0123456789abcdef" : "0123456789ABCDEF";
        int length = layout.precision() >= 0 ? Math.min(layout.precision(), bytes.length()) : bytes.length();
        budget.spend(2L * length);
        bytes.chars().limit(length).forEach(
            character -> hex.append(digits.charAt(character >> 4)).append(digits.charAt(character & 15)));
        yield layout.padded(hex.toString());
      }
      default -> "";
    };
  }

  private String named(Value value) {
    return value instanceof Nothing ? "<nil>" : value.type() + "=" + Printing.plain(value, budget);
  }

  /**
   * The flags, width and precision of a directive.
   *
   * @param left whether to pad with blanks on the right
   * @param plus whether positive numbers show their sign
   * @param space whether they show a blank in its place
   * @param sharp whether numbers show their base
   * @param zero whether to pad with zeros instead of blanks
   * @param width the least number of characters; -1 when not given
   * @param precision -1 when not given
   */
  private record Layout(boolean left, boolean plus, boolean space, boolean sharp, boolean zero, int width, int precision) {

    static final Layout NONE = new Layout(false, false, false, false, false, -1, -1);

    Layout with(char flag) {
      return new Layout(
          left || flag == '-', plus || flag == '+', space || flag == ' ', sharp || flag == '#', zero || flag == '0',
          width, precision);
    }

    /** A negative width, which is possible with a star, pads on the right. */
    Layout wide(int given) {
      return new Layout(left || given < -1, plus, space, sharp, zero, given < -1 ? -given : given, precision);
    }

    Layout precise(int given) {
      return new Layout(left, plus, space, sharp, zero, width, given);
    }

    String padded(String text) {
      int missing = width - Utf8.count(text);
      if (missing <= 0) {
        return text;
      }
      if (left) {
        return text + " ".repeat(missing);
      }
      return (zero ? "0" : " ").repeat(missing) + text;
    }

    /** Formats an integer; empty when the verb does not support it. */
    String whole(long number, char letter) {
      return switch (letter) {
        case 'v', 'd' -> based(number, 10, "");
        case 'b' -> based(number, 2, sharp ? "0b" : "");
        case 'o' -> based(number, 8, sharp ? "0" : "");
        case 'O' -> based(number, 8, "0o");
        case 'x' -> based(number, 16, sharp ? "0x" : "");
        case 'X' -> based(number, 16, sharp ? "0X" : "").toUpperCase(Locale.ROOT);
        case 'c' -> padded(character(number));
        case 'q' -> padded("'" + Escapes.quotedCharacter(character(number), '\'') + "'");
        case 'U' -> padded(String.format("U+%04X", number));
        default -> padded("%!" + letter + "(int=" + number + ")");
      };
    }

    private static String character(long number) {
      boolean exists = number >= 0 && number <= Character.MAX_CODE_POINT
          && (number < Character.MIN_SURROGATE || number > Character.MAX_SURROGATE);
      return Literals.encoded(exists ? number : 0xfffd);
    }

    private String based(long number, int base, String prefix) {
      String digits = Long.toUnsignedString(Math.abs(number), base);
      if (precision == 0 && number == 0) {
        return NONE.wide(width).padded("");
      }
      String full = "0".repeat(Math.max(0, precision - digits.length())) + digits;
      return filled(sign(number < 0) + prefix, full, zero && precision < 0);
    }

    /** Formats a floating-point number; empty when the verb does not support it. */
    String decimal(double number, char letter) {
      char kind = letter == 'v' ? 'g' : Character.toLowerCase(letter);
      if ("efg".indexOf(kind) < 0) {
        return "";
      }
      String text = Decimals.formatted(number, kind, precision);
      String cased = Character.isUpperCase(letter) ? text.toUpperCase(Locale.ROOT) : text;
      boolean negative = cased.startsWith("-");
      String digits = negative || cased.startsWith("+") ? cased.substring(1) : cased;
      boolean signed = cased.startsWith("+") && sign(false).isEmpty();
      return filled(signed ? "+" : sign(negative), digits, zero && Double.isFinite(number));
    }

    private String sign(boolean negative) {
      return negative ? "-" : plus ? "+" : space ? " " : "";
    }

    /** Zeros are inserted between sign and digits, blanks before the sign. */
    private String filled(String sign, String digits, boolean zeros) {
      int missing = zeros && !left ? Math.max(0, width - sign.length() - digits.length()) : 0;
      return new Layout(left, plus, space, sharp, false, width, precision)
          .padded(sign + "0".repeat(missing) + digits);
    }
  }
}
