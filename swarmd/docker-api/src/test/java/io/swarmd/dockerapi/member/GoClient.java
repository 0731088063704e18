package io.swarmd.dockerapi.member;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates how Docker's Go programs read and write a spec: they keep only members that their version knows, and drop most empty
 * ones.
 */
final class GoClient {

  private static final Map<String, ApiMember> KNOWN = Stream.of("ServiceSpec", "NodeSpec", "SwarmSpec")
      .flatMap(spec -> ApiMember.of(spec).stream())
      .collect(Collectors.toMap(ApiMember::toString, member -> member, (one, same) -> one));

  private GoClient() {}

  static ObjectNode roundTrip(JsonNode shown, int minor) {
    ObjectNode sent = shown.deepCopy();
    prune(sent, "", minor);
    return sent;
  }

  private static void prune(JsonNode node, String path, int minor) {
    switch (node) {
      case ArrayNode list -> list.forEach(element -> prune(element, path, minor));
      case ObjectNode object -> {
        object.properties().removeIf(member -> !isKnown(path + member.getKey(), minor)
            || !KNOWN.get(path + member.getKey()).isOptional() && isEmptyValue(member.getValue()));
        object.properties().stream().filter(member -> !KNOWN.get(path + member.getKey()).kind().equals("names"))
            .forEach(member -> prune(member.getValue(), path + member.getKey() + ".", minor));
      }
      default -> { }
    }
  }

  private static boolean isKnown(String path, int minor) {
    ApiMember member = KNOWN.get(path);
    return member != null && member.since() <= minor && minor <= member.until();
  }

  private static boolean isEmptyValue(JsonNode value) {
    return value.isNull() || value.isNumber() && value.asDouble() == 0 || value.isTextual() && value.asText().isEmpty()
        || value.isBoolean() && !value.asBoolean() || value.isArray() && value.isEmpty();
  }
}
