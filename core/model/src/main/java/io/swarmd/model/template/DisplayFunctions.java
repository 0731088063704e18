package io.swarmd.model.template;

import io.swarmd.model.template.Value.Decimal;
import io.swarmd.model.template.Value.Fields;
import io.swarmd.model.template.Value.Mapping;
import io.swarmd.model.template.Value.Nothing;
import io.swarmd.model.template.Value.Sequence;
import io.swarmd.model.template.Value.Text;
import io.swarmd.model.template.Value.Truth;
import io.swarmd.model.template.Value.Whole;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Functions for templates that show data to users, in addition to Go's, as in docker's command line. */
final class DisplayFunctions {

  static final Map<String, Function> ALL = Map.of(
      "json", DisplayFunctions::json,
      "upper", changing("upper", text -> text.toUpperCase(Locale.ROOT)),
      "lower", changing("lower", text -> text.toLowerCase(Locale.ROOT)),
      "title", changing("title", DisplayFunctions::titled),
      "split", DisplayFunctions::split,
      "join", DisplayFunctions::join,
      "pad", DisplayFunctions::pad,
      "truncate", DisplayFunctions::truncate);

  private static final Pattern WORD = Pattern.compile("(?U)\\b\\w");

  private DisplayFunctions() {}

  private static void checkCount(List<Value> arguments, int wanted, String what) {
    if (arguments.size() != wanted) {
      throw new IllegalArgumentException(what);
    }
  }

  private static Value json(List<Value> arguments, Budget budget) {
    checkCount(arguments, 1, "json takes one value");
    String json = Json.of(arguments.getFirst());
    budget.spend(json.length());
    return new Text(json);
  }

  private static Function changing(String name, UnaryOperator<String> change) {
    return (arguments, budget) -> {
      checkCount(arguments, 1, name + " takes one string");
      Value changed = Value.text(change.apply(Source.readable(Functions.text(arguments.getFirst()))));
      budget.spend(Functions.text(changed).length());
      return changed;
    };
  }

  private static String titled(String text) {
    return WORD.matcher(text).replaceAll(first -> first.group().toUpperCase(Locale.ROOT));
  }

  private static Value split(List<Value> arguments, Budget budget) {
    checkCount(arguments, 2, "split takes a string and a separator");
    String text = Functions.text(arguments.getFirst());
    budget.spend(text.length());
    return Value.sequence(Arrays.stream(text.split(Pattern.quote(Functions.text(arguments.getLast())), -1))
        .map(part -> (Value) new Text(part)).toList());
  }

  private static Value join(List<Value> arguments, Budget budget) {
    checkCount(arguments, 2, "join takes several strings and a separator");
    if (!(arguments.getFirst() instanceof Sequence(List<Value> values))) {
      throw new IllegalArgumentException("join of a value of type " + arguments.getFirst().type());
    }
    String between = Functions.text(arguments.getLast());
    budget.spend((long) between.length() * values.size()
        + values.stream().mapToLong(value -> Functions.text(value).length()).sum());
    return new Text(values.stream().map(Functions::text).collect(Collectors.joining(between)));
  }

  private static Value pad(List<Value> arguments, Budget budget) {
    checkCount(arguments, 3, "pad takes a string and the number of spaces before and after it");
    String text = Functions.text(arguments.getFirst());
    long before = count(arguments.get(1));
    long after = count(arguments.get(2));
    budget.spend(before + text.length() + after);
    return new Text(text.isEmpty() ? text : " ".repeat((int) before) + text + " ".repeat((int) after));
  }

  private static Value truncate(List<Value> arguments, Budget budget) {
    checkCount(arguments, 2, "truncate takes a string and a length");
    String text = Functions.text(arguments.getFirst());
    budget.spend(text.length());
    return new Text(Utf8.first(text, (int) Math.min(count(arguments.getLast()), Integer.MAX_VALUE)));
  }

  /** Limited, so that sums do not overflow. */
  private static long count(Value value) {
    if (value instanceof Whole(long number) && number >= 0) {
      return Math.min(number, Integer.MAX_VALUE);
    }
    throw new IllegalArgumentException("a count must be a non-negative integer");
  }

  /** Formats values as JSON in one line. */
  private static final class Json {

    private Json() {}

    static String of(Value value) {
      return switch (value) {
        case Text(String bytes) -> quoted(bytes);
        case Whole(long number) -> Long.toString(number);
        case Decimal(double number) -> Decimals.shortest(number);
        case Truth(boolean holds) -> Boolean.toString(holds);
        case Nothing ignored -> "null";
        case Mapping(var entries) -> object(entries);
        case Sequence(var values) -> values.stream().map(Json::of).collect(Collectors.joining(",", "[", "]"));
        case Fields(var fields) -> object(fields);
      };
    }

    private static String object(Map<String, ? extends Value> members) {
      return members.entrySet().stream().map(member -> quoted(member.getKey()) + ":" + of(member.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }

    private static String quoted(String bytes) {
      StringBuilder quoted = new StringBuilder("\"");
      bytes.chars().forEach(character -> quoted.append(switch (character) {
        case '"' -> "\\\"";
        case '\\' -> "\\\\";
        case '\n' -> "\\n";
        case '\r' -> "\\r";
        case '\t' -> "\\t";
        default -> character < ' ' ? String.format("\\u%04x", character) : Character.toString(character);
      }));
      return quoted.append('"').toString();
    }
  }
}
