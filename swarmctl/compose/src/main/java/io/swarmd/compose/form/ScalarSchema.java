package io.swarmd.compose.form;

import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Date;
import io.swarmd.compose.yaml.Value.Scalar;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** A single value. Numbers and booleans may be strings, because variables expand to strings. */
final class ScalarSchema extends Schema {

  /** Throws {@link IllegalArgumentException} with a message that follows the attribute's name. */
  private interface Reader {
    Object read(Object content, Place place, Attribute at);
  }

  private static final Pattern INTEGER_PATTERN = Pattern.compile("[-+]?\\d{1,18}");
  private static final List<String> TRUE = List.of("true", "y", "yes", "on");
  private static final List<String> FALSE = List.of("false", "n", "no", "off");

  /** An empty string counts as unset, because unset variables expand to it. */
  static final Schema TEXT = new ScalarSchema((content, _, _) -> {
    if (content instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("must be a string: write \"" + Value.text(content) + "\" in quotes");
  }).unsetBy("");

  static final Schema TEXT_OR_NUMBER = new ScalarSchema((content, _, _) -> {
    if (content instanceof Boolean) {
      throw new IllegalArgumentException("must be a string or a number: write \"" + content + "\" in quotes");
    }
    return Value.text(content);
  });

  /** The value of a label or an option: any scalar; null becomes an empty string. */
  static final Schema ANY = new ScalarSchema((content, _, _) -> Value.text(content), "");

  /** The value of a variable: any scalar; null means the value from the caller's environment. */
  static final Schema VARIABLE = new ScalarSchema((content, _, _) -> Value.text(content), (String) null);

  static final ScalarSchema BOOLEAN = new ScalarSchema(ScalarSchema::bool);

  /** A boolean for which false means unset. */
  static final Schema FLAG = BOOLEAN.unsetBy(false);

  static final ScalarSchema INTEGER = new ScalarSchema((content, _, _) -> {
    if (content instanceof Long || content instanceof String text && INTEGER_PATTERN.matcher(text).matches()) {
      return Long.valueOf(content.toString());
    }
    throw new IllegalArgumentException("must be a whole number, not \"" + Value.text(content) + "\"");
  });

  /** An integer for which 0 means unset. */
  static final Schema AMOUNT = INTEGER.unsetBy(0L);

  static final Schema DECIMAL = new ScalarSchema((content, _, _) -> {
    try {
      if (content instanceof Number || content instanceof String) {
        return Double.valueOf(content.toString());
      }
    } catch (NumberFormatException failure) {
      // Reported below.
    }
    throw new IllegalArgumentException("must be a number, not \"" + Value.text(content) + "\"");
  }).unsetBy(0.0);

  static final Schema SIZE = new ScalarSchema((content, _, _) -> ByteSize.parse(Value.text(content))).unsetBy(new ByteSize(0));

  static final ScalarSchema DURATION = new ScalarSchema((content, _, _) -> Timespan.parse(Value.text(content)));

  /** A duration for which zero means unset. */
  static final Schema DELAY = DURATION.unsetBy(new Timespan(Duration.ZERO));

  /** A string is octal; a number is parsed by YAML, so 0440 equals "0440", and 440 is 0670. */
  static final Schema MODE = new ScalarSchema((content, _, _) ->
      content instanceof Long bits ? new FileMode(bits.intValue()) : FileMode.parse(Value.text(content)));

  private final Reader reader;
  /** The value of an attribute that has none; empty if it is dropped. */
  private final List<Scalar> whenNull;
  private final Object unset;

  private ScalarSchema(Reader reader, List<Scalar> whenNull, Object unset) {
    this.reader = reader;
    this.whenNull = whenNull;
    this.unset = unset;
  }

  private ScalarSchema(Reader reader) {
    this(reader, List.of(), null);
  }

  private ScalarSchema(Reader reader, String whenNull) {
    this(reader, List.of(new Scalar(whenNull, null)), null);
  }

  /** @param content the value that counts as unset, once all files are merged */
  private ScalarSchema unsetBy(Object content) {
    return new ScalarSchema(reader, whenNull, content);
  }

  static Schema oneOf(String... values) {
    return new ScalarSchema((content, _, _) -> {
      String text = Value.text(content);
      if (!List.of(values).contains(text)) {
        throw new IllegalArgumentException("must be " + String.join(", ", List.of(values).subList(0, values.length - 1)) + " or "
            + values[values.length - 1] + ", not \"" + text + "\"");
      }
      return text;
    });
  }

  private static Object bool(Object content, Place place, Attribute at) {
    if (content instanceof Boolean) {
      return content;
    }
    String text = Value.text(content).toLowerCase(Locale.ROOT);
    boolean isTrue = TRUE.contains(text);
    if (!isTrue && !FALSE.contains(text)) {
      throw new IllegalArgumentException("must be true or false, not \"" + content + "\"");
    }
    if (!text.equals("true") && !text.equals("false")) {
      at.warn(place, "is \"" + content + "\", which is text in YAML: write " + isTrue);
    }
    return isTrue;
  }

  @Override
  protected Value nullValue(Place place) {
    return whenNull.isEmpty() ? null : new Scalar(whenNull.getFirst().content(), place);
  }

  @Override
  protected Value complete(Value merged, Attribute at) {
    return unset != null && merged instanceof Scalar(Object content, Place _) && unset.equals(content) ? null : merged;
  }

  @Override
  protected Value read(Value written, Attribute at) {
    if (!(written instanceof Scalar(Object content, Place place))) {
      at.error(written.place(), "must be a single value, not a list or a mapping");
      return null;
    }
    if (content instanceof Date) {
      at.error(place, "is a date in YAML: write \"" + content + "\" in quotes");
      return null;
    }
    try {
      return new Scalar(reader.read(content, place, at), place);
    } catch (IllegalArgumentException failure) {
      at.error(place, !"".equals(content) ? failure.getMessage()
          : "is empty. If it has a variable, set that, or write a default as ${NAME:-value}");
      return null;
    }
  }
}
