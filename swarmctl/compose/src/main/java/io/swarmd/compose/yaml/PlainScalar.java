package io.swarmd.compose.yaml;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * Resolves the type of an unquoted scalar. Compose has rules of its own, between YAML 1.1 and 1.2: {@code yes} is text,
 * {@code 0777} is octal, {@code 22:22} is text and {@code 1_000} a number.
 */
final class PlainScalar {

  private static final Pattern FLOAT = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?");
  private static final Pattern DATE = Pattern.compile(
      "\\d{4}-\\d{1,2}-\\d{1,2}([Tt ]\\s*\\d{1,2}:\\d{1,2}:\\d{1,2}(\\.\\d+)?\\s*(Z|[-+]\\d{1,2}(:\\d{2})?)?)?");
  private static final BigInteger MAX_UNSIGNED = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);

  private PlainScalar() {}

  static Object read(String text) {
    return switch (text) {
      case "", "~", "null", "Null", "NULL" -> null;
      case "true", "True", "TRUE" -> true;
      case "false", "False", "FALSE" -> false;
      case ".nan", ".NaN", ".NAN" -> Double.NaN;
      case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" -> Double.POSITIVE_INFINITY;
      case "-.inf", "-.Inf", "-.INF" -> Double.NEGATIVE_INFINITY;
      default -> mayBeNumber(text.charAt(0)) ? number(text) : text;
    };
  }

  private static boolean mayBeNumber(char first) {
    return first >= '0' && first <= '9' || first == '-' || first == '+' || first == '.';
  }

  private static Object number(String text) {
    if (text.length() > 7 && text.charAt(4) == '-' && DATE.matcher(text).matches()) {
      return new Value.Date(text);
    }
    // An underscore may group digits, but a decimal that begins with a dot has none.
    String digits = text.charAt(0) == '.' ? text : text.replace("_", "");
    Object integer = integer(digits);
    if (integer != null) {
      return integer;
    }
    return FLOAT.matcher(digits).matches() ? (Object) Double.parseDouble(digits) : text;
  }

  private static Object integer(String digits) {
    boolean signed = digits.startsWith("-") || digits.startsWith("+");
    String number = signed ? digits.substring(1) : digits;
    int radix = 10;
    if (number.length() > 1 && number.charAt(0) == '0') {
      radix = switch (number.charAt(1)) {
        case 'x', 'X' -> 16;
        case 'b', 'B' -> 2;
        default -> 8;
      };
      number = number.substring(radix != 8 || "oO".indexOf(number.charAt(1)) >= 0 ? 2 : 1);
    }
    for (int i = 0; i < number.length(); i++) {
      if (Character.digit(number.charAt(i), radix) < 0 || number.charAt(i) > 'f') {
        return null;
      }
    }
    if (number.isEmpty()) {
      return null;
    }
    BigInteger value = new BigInteger(digits.startsWith("-") ? "-" + number : number, radix);
    if (value.bitLength() < 64) {
      return value.longValue();
    }
    return value.signum() > 0 && value.compareTo(MAX_UNSIGNED) <= 0 ? value : null;
  }

  /** As Compose writes a number into text: 1.10 becomes 1.1, and 1000000.0 becomes 1e+06. */
  static String text(double number) {
    if (Double.isNaN(number)) {
      return "NaN";
    }
    if (Double.isInfinite(number)) {
      return number > 0 ? "+Inf" : "-Inf";
    }
    if (number == 0) {
      return "0";
    }
    BigDecimal shortest = new BigDecimal(Double.toString(number)).stripTrailingZeros();
    int exponent = shortest.precision() - shortest.scale() - 1;
    if (exponent >= -4 && exponent < 6) {
      return shortest.toPlainString();
    }
    String digits = shortest.unscaledValue().abs().toString();
    return (number < 0 ? "-" : "") + digits.charAt(0) + (digits.length() > 1 ? "." + digits.substring(1) : "")
        + (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
  }
}
