package io.swarmd.dockerapi.member;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A value for a member, and whether it is rejected. */
record Sample(JsonNode value, boolean isRefused) {

  private static final JsonMapper MAPPER = new JsonMapper();

  /** By type: one value, and one that counts as empty. */
  private static final Map<String, List<String>> KINDS = Map.ofEntries(
      entry("name", List.of("'other'")), entry("network", List.of("'one'")), entry("text", List.of("'a text'", "''")),
      entry("texts", List.of("['192.0.2.2','192.0.2.1']", "[]")), entry("truth", List.of("true", "false")),
      entry("number", List.of("7", "0")), entry("fraction", List.of("0.25", "0")),
      entry("names", List.of("{'b':'1','a':''}", "{}")), entry("bytes", List.of("'Ynl0ZXM='", "''")),
      entry("lists", List.of("[['exec'],['size','1m']]", "[]")), entry("object", List.of("{}")),
      entry("objects", List.of("[{}]", "[]")));

  /** Members that have to be set together with those of an object, by the object's path. */
  private static final Map<String, String> REQUIRED_SIBLINGS = Map.ofEntries(
      entry("TaskTemplate.ContainerSpec.Mounts", "{'Target':'/a'}"),
      entry("TaskTemplate.ContainerSpec.Configs", "{'ConfigID':'c','File':{}}"),
      entry("TaskTemplate.ContainerSpec.Secrets", "{'SecretID':'s'}"),
      entry("TaskTemplate.Resources", "{'Limits':{'MemoryBytes':1}}"),
      entry("TaskTemplate.Resources.Limits.GenericResources", "{'NamedResourceSpec':{'Kind':'gpu'}}"),
      entry("TaskTemplate.Placement.Preferences", "{'Spread':{'SpreadDescriptor':'node.labels.a'}}"),
      entry("TaskTemplate.PluginSpec.PluginPrivilege", "{'Name':'mount'}"),
      entry("TaskTemplate.Networks", "{'Target':'one'}"),
      entry("Networks", "{'Target':'one'}"),
      entry("EndpointSpec.Ports", "{'TargetPort':80}"),
      entry("CAConfig.ExternalCAs", "{'URL':'https://ca'}"));

  /** Members that exclude the others of their object. */
  private static final Set<String> EXCLUSIVE = Set.of("TaskTemplate.ContainerSpec.Configs.Runtime");

  static Stream<Sample> of(ApiMember member) {
    String kind = member.kind().replaceAll("[!?]", "");
    return KINDS.containsKey(kind) ? KINDS.get(kind).stream().map(text ->
        new Sample(json(text), member.kind().startsWith("!") && !isEmptyValue(json(text))))
        : Arrays.stream(member.kind().split("\\|")).map(word ->
            new Sample(MAPPER.valueToTree(word.replace("!", "")), word.startsWith("!")));
  }

  private static JsonNode json(String text) {
    try {
      return MAPPER.readTree(text.replace('\'', '"'));
    } catch (IOException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  static ObjectNode request(Specification specification, ApiMember member, JsonNode value) throws IOException {
    ObjectNode whole = specification.minimal();
    ObjectNode holder = whole;
    List<String> above = new ArrayList<>();
    Map<String, String> kinds = ApiMember.of(specification.table()).stream()
        .collect(Collectors.toMap(ApiMember::toString, ApiMember::kind, (one, same) -> one));
    for (String name : member.path().subList(0, member.path().size() - 1)) {
      above.add(name);
      String path = String.join(".", above);
      ObjectNode inner = holder.path(name) instanceof ObjectNode there ? there : MAPPER.createObjectNode();
      inner.setAll((ObjectNode) json(REQUIRED_SIBLINGS.getOrDefault(path, "{}")));
      holder.set(name, kinds.get(path).equals("objects") ? MAPPER.createArrayNode().add(inner) : inner);
      holder = inner;
    }
    if (EXCLUSIVE.contains(member.toString())) {
      holder.remove("File");
    }
    ObjectNode beside = (ObjectNode) json(REQUIRED_SIBLINGS.getOrDefault(member.toString(), "{}"));
    holder.set(member.name(), switch (value) {
      case ObjectNode object when object.isEmpty() -> holder.has(member.name()) ? holder.get(member.name()) : beside;
      case ArrayNode list when list.path(0).isObject() -> MAPPER.createArrayNode().add(beside);
      default -> value;
    });
    return whole;
  }

  /** Returns the value of a member; within lists that of the first element. */
  static JsonNode at(JsonNode shown, ApiMember member) {
    JsonNode node = shown;
    for (String name : member.path()) {
      node = (node instanceof ArrayNode list ? list.path(0) : node).path(name);
    }
    return node;
  }

  /** Whether the response has the values that were sent. It may lack empty ones and have additional members. */
  static boolean isSame(JsonNode said, JsonNode shown) {
    return isEmptyValue(said) && (shown.isMissingNode() || shown.isNull()) || switch (said) {
      case ObjectNode object -> object.properties().stream()
          .allMatch(member -> isSame(member.getValue(), shown.path(member.getKey())));
      case ArrayNode list -> list.size() == shown.size()
          && IntStream.range(0, list.size()).allMatch(index -> isSame(list.get(index), shown.get(index)));
      case NumericNode number -> shown.isNumber() && number.decimalValue().compareTo(shown.decimalValue()) == 0;
      default -> said.equals(shown);
    };
  }

  static boolean isEmptyValue(JsonNode value) {
    return value.isContainerNode() ? value.isEmpty() : Set.of("", "0", "false", "default").contains(value.asText());
  }
}
