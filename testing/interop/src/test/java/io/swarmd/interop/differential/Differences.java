package io.swarmd.interop.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares two responses. Pure. */
final class Differences {

  /** The lists that Docker returns in no particular order. */
  private static final Pattern UNORDERED =
      Pattern.compile(".*/(body|Endpoint/Ports|Peers|Tasks|Mounts|Aliases|Plugins|NetworksDeleted)");
  private static final List<String> SORT_KEYS = List.of("/Spec/Name", "/NodeID", "/IP", "/Name", "/Names", "/ID", "/Destination");

  private Differences() {}

  /** Returns a line {@code POINTER: DOCKER != SWARMD} for each value that differs. */
  static Stream<String> between(String pointer, JsonNode docker, JsonNode swarmd) {
    if (docker.isObject() && swarmd.isObject()) {
      return Stream.concat(docker.propertyStream(), swarmd.propertyStream()).map(Map.Entry::getKey).distinct()
          .flatMap(field -> between(pointer + "/" + field, docker.path(field), swarmd.path(field)));
    }
    if (docker.isArray() && swarmd.isArray() && docker.size() == swarmd.size()) {
      List<JsonNode> left = elements(pointer, docker);
      List<JsonNode> right = elements(pointer, swarmd);
      return IntStream.range(0, left.size()).boxed().flatMap(index -> between(pointer + "/*", left.get(index), right.get(index)));
    }
    // A client that copes with an absent value copes with an empty one, but not the other way round.
    boolean isSame = docker.equals(swarmd) || (isAbsent(docker) && isEmpty(swarmd));
    return isSame ? Stream.empty() : Stream.of(pointer + ": " + text(docker) + " != " + text(swarmd));
  }

  private static List<JsonNode> elements(String pointer, JsonNode list) {
    Comparator<JsonNode> order = Comparator.comparing(element -> SORT_KEYS.stream().map(element::at).toList() + " " + element);
    return (UNORDERED.matcher(pointer).matches() ? list.valueStream().sorted(order) : list.valueStream()).toList();
  }

  private static boolean isAbsent(JsonNode value) {
    return value.isMissingNode() || value.isNull();
  }

  private static boolean isEmpty(JsonNode value) {
    return isAbsent(value) || Set.of("{}", "[]", "\"\"", "0", "false").contains(value.toString());
  }

  private static String text(JsonNode value) {
    return isAbsent(value) ? "absent" : value.toString();
  }
}
