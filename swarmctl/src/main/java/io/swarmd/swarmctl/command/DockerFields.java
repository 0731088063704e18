package io.swarmd.swarmctl.command;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.swarmd.api.Network;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.Volume;
import io.swarmd.model.template.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Docker's names for the fields of an object, such as {@code .Spec.Name}. Only those that a template mentions are added, so that
 * others print no field twice. Pure.
 */
record DockerFields(List<String> names) {

  private static final Pattern NAME = Pattern.compile("\\.([A-Z]\\w*)");

  /** Those that differ by more than their case. */
  private static final Map<String, String> RENAMED = Map.of("TaskTemplate", "task", "ContainerSpec", "container",
      "ContainerStatus", "container", "EndpointSpec", "endpoint", "UpdateConfig", "update", "RollbackConfig", "rollback",
      "RestartPolicy", "restart", "Role", "desiredRole", "NetworksAttachments", "networks");

  /** Docker has the fields of these parts in their parent. */
  private static final List<String> EMBEDDED = List.of("annotations", "meta");

  static DockerFields usedIn(String template) {
    return new DockerFields(NAME.matcher(template).results().map(match -> match.group(1)).distinct().toList());
  }

  void addTo(SequencedMap<String, Value> fields, Descriptor type) {
    for (String name : names) {
      own(name, fields, type).or(() -> embedded(name, fields, type)).ifPresent(value -> fields.put(name, value));
    }
    if (names.contains("Mode") && type.equals(ServiceSpec.getDescriptor())) {
      SequencedMap<String, Value> modes = new LinkedHashMap<>(fields);
      modes.keySet().removeIf(name -> !name.matches("(?i)(replicated|global)(job)?"));
      fields.put("Mode", Value.fields(modes));
    }
  }

  private static Optional<Value> own(String name, Map<String, Value> fields, Descriptor type) {
    return type.getFields().stream()
        .filter(field -> field.getJsonName().equalsIgnoreCase(name) || field.getJsonName().equals(RENAMED.get(name))).findFirst()
        .map(field -> withDockerCase(field, fields.get(field.getJsonName())));
  }

  private static Value withDockerCase(FieldDescriptor field, Value value) {
    return field.getJavaType() == FieldDescriptor.JavaType.ENUM && value instanceof Value.Text(String constant)
        ? Value.text(field.getContainingType().equals(UpdateStatus.getDescriptor()) ? constant.toLowerCase(Locale.ROOT)
            : constant.toLowerCase(Locale.ROOT).replace('_', '-')) : value;
  }

  private static Optional<Value> embedded(String name, Map<String, Value> fields, Descriptor type) {
    boolean hasNoSpec = type.equals(Network.getDescriptor()) || type.equals(Volume.getDescriptor());
    return (hasNoSpec ? List.of("spec", "meta") : EMBEDDED).stream().map(fields::get)
        .flatMap(part -> part instanceof Value.Fields(var inner) ? Stream.ofNullable(inner.get(name)) : Stream.empty())
        .findFirst();
  }
}
