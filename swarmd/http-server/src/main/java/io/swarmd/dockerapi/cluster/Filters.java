package io.swarmd.dockerapi.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ProtocolMessageEnum;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.text.LimitedText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The filters of a list request. An object must match every key, and one value of each key; for labels it must match all values.
 * Clients send values as the keys of a JSON object, or as a list (engine sheet, 3.3).
 */
public record Filters(Map<String, List<String>> values) {

  private static final JsonMapper MAPPER = new JsonMapper();
  /** Protobuf adds this constant to each enum for unknown numbers. */
  private static final String UNKNOWN = "UNRECOGNIZED";

  /** @throws Failure for malformed filters and for unknown keys */
  public static Filters of(Call call, Set<String> known) {
    Filters filters = of(call);
    filters.values.keySet().stream().filter(key -> !known.contains(key)).findFirst().ifPresent(key -> {
      throw Failure.invalid("invalid filter '" + key + "'");
    });
    return filters;
  }

  /** Accepts keys of any name; unknown keys have no effect. */
  public static Filters of(Call call) {
    return fromJson(call.text("filters"));
  }

  /** Parses the value of the query parameter, which may be empty. */
  public static Filters fromJson(String text) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    if (!text.isEmpty()) {
      JsonNode json = parse(text);
      json.properties().forEach(property -> values.put(property.getKey(), list(property.getValue())));
    }
    return new Filters(values);
  }

  private static JsonNode parse(String text) {
    try {
      JsonNode json = MAPPER.readTree(text);
      if (json.isObject() || json.isNull()) {
        return json;
      }
    } catch (JsonProcessingException malformed) {
      // Refused below, like all other values that are not JSON objects.
    }
    throw Failure.invalid("invalid filters: they must be an object such as {\"label\":{\"a=b\":true}}");
  }

  private static List<String> list(JsonNode values) {
    if (values.isValueNode() && !values.isNull()) {
      // Ignoring it would select every object.
      throw Failure.invalid("invalid filter: " + values + " must be in a list");
    }
    List<String> list = new ArrayList<>();
    if (values.isObject()) {
      values.fieldNames().forEachRemaining(list::add);
    } else {
      values.forEach(value -> list.add(value.asText()));
    }
    return list;
  }

  public List<String> get(String key) {
    return values.getOrDefault(key, List.of());
  }

  public boolean has(String key) {
    return !get(key).isEmpty();
  }

  /** Whether the filter is absent, or one of its values matches. */
  public boolean allows(String key, Predicate<String> matches) {
    return !has(key) || get(key).stream().anyMatch(matches);
  }

  /** Whether a name contains one of the values, literally or as a regular expression; true without values. */
  public boolean finds(String key, String name) {
    return allows(key, value -> value.equals(name) || Search.finds(value, name));
  }

  /** Whether an id or name starts with one of the values; true without values. */
  public boolean begins(String key, String... names) {
    return allows(key, value -> Arrays.stream(names).anyMatch(name -> name.startsWith(value)));
  }

  /**
   * Returns the enum values that a key lists, by name in any case.
   *
   * @throws Failure for an unknown name, with the status that Docker Engine uses
   */
  public <E extends Enum<E> & ProtocolMessageEnum> List<E> choices(String key, Class<E> kind) {
    return get(key).stream().filter(word -> !word.isEmpty()).map(word -> Arrays.stream(kind.getEnumConstants())
        .filter(value -> value.name().equalsIgnoreCase(word) && !value.name().equals(UNKNOWN)).findFirst()
        .orElseThrow(() -> new Failure(500, "Invalid " + key + " filter: '" + word + "'"))).toList();
  }

  /** Returns the wanted labels by name; an empty value allows any value. */
  public Map<String, String> labels(String key) {
    Map<String, String> labels = new LinkedHashMap<>();
    get(key).forEach(label -> {
      int equals = label.indexOf('=');
      labels.put(equals < 0 ? label : label.substring(0, equals), equals < 0 ? "" : label.substring(equals + 1));
    });
    return labels;
  }

  /** Whether the labels match the {@code label} filters. */
  public boolean labelled(Map<String, String> labels) {
    return labelled("label", labels);
  }

  /** Whether the labels match the filters under this key. */
  public boolean labelled(String key, Map<String, String> labels) {
    return labels(key).entrySet().stream().allMatch(wanted -> labels.containsKey(wanted.getKey())
        && (wanted.getValue().isEmpty() || labels.get(wanted.getKey()).equals(wanted.getValue())));
  }

  /** Matches regular expressions of clients, and stops after a number of steps: some expressions would run forever. */
  private static final class Search {

    private static final int LONGEST = 1000;
    private static final int MAX_LOOKS = 100_000;

    private Search() {}

    /** Returns false for invalid expressions and for those that take too many steps. */
    static boolean finds(String expression, String name) {
      if (expression.length() > LONGEST) {
        return false;
      }
      try {
        return Pattern.compile(expression).matcher(new LimitedText(name, MAX_LOOKS)).find();
      } catch (PatternSyntaxException | IllegalStateException unfit) {
        return false;
      }
    }
  }
}
