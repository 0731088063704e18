package io.swarmd.model.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.GenericResource;
import io.swarmd.api.Mount;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.PortConfig;
import io.swarmd.api.SecretReference;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.files.Upload;
import io.swarmd.model.port.PortLimits;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.time.WireTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A field in which two specs differ, as text. Pure.
 *
 * @param field in words: {@code image}, {@code env VERSION}, {@code port 80/tcp}
 * @param before empty when the field was not there
 * @param after empty when the field is not there any more
 * @param open whether the values may be shown to everybody who may see the service; environments and commands may not
 */
public record SpecDifference(String field, String before, String after, boolean open) {

  private static final int SHORT = 60;

  /** Clients add these to a spec that has none. */
  private static final Map<String, String> DEFAULTS =
      Map.of("restart condition", "any", "restart delay", "5s", "stop grace period", "10s");

  /** @param networkNames returns the name of a network for its id */
  public static List<SpecDifference> between(ServiceSpec before, ServiceSpec after, UnaryOperator<String> networkNames) {
    SortedMap<String, Text> old = fields(before, networkNames);
    SortedMap<String, Text> now = fields(after, networkNames);
    SortedSet<String> names = new TreeSet<>(old.keySet());
    names.addAll(now.keySet());
    return names.stream().filter(name -> !old.getOrDefault(name, Text.NONE).equals(now.getOrDefault(name, Text.NONE)))
        .map(name -> new SpecDifference(name, old.getOrDefault(name, Text.NONE).value, now.getOrDefault(name, Text.NONE).value,
            now.getOrDefault(name, old.getOrDefault(name, Text.NONE)).open))
        .filter(difference -> !difference.onlySpellsOutDefault()).toList();
  }

  private static SortedMap<String, Text> fields(ServiceSpec spec, UnaryOperator<String> networkNames) {
    SortedMap<String, Text> fields = new Fields(networkNames).of(spec);
    // It is the zero value, but not the default.
    if (spec.getTask().hasRestart()) {
      fields.putIfAbsent("restart condition", new Text("none", true));
    }
    return fields;
  }

  private boolean onlySpellsOutDefault() {
    return (before.isEmpty() || after.isEmpty()) && (before + after).equals(DEFAULTS.get(field));
  }

  /** What changed, in few words: {@code image web:2}, {@code env VERSION}, {@code no label tier}. */
  public String summary() {
    if (after.isEmpty()) {
      return "no " + field;
    }
    return open && after.length() <= SHORT ? field + " " + after : field;
  }

  private record Text(String value, boolean open) {

    static final Text NONE = new Text("", false);
  }

  /** Names the fields of a spec by the words of docker's flags, and new ones by their own names. */
  private record Fields(UnaryOperator<String> networkNames) {

    /** Names that differ from those on the wire. An empty one leaves out a level. */
    private static final Map<String, String> DISPLAY_NAMES = Map.ofEntries(
        Map.entry("ServiceSpec.annotations", ""), Map.entry("ServiceSpec.task", ""), Map.entry("ServiceSpec.endpoint", ""),
        Map.entry("ServiceSpec.replicated", ""), Map.entry("ServiceSpec.replicated_job", ""),
        Map.entry("ServiceSpec.networks", "network"), Map.entry("TaskSpec.networks", "network"),
        Map.entry("TaskSpec.container", ""), Map.entry("TaskSpec.placement", ""), Map.entry("TaskSpec.resources", ""),
        Map.entry("Annotations.labels", "label"), Map.entry("ContainerSpec.labels", "container label"),
        Map.entry("ContainerSpec.dir", "workdir"), Map.entry("ContainerSpec.dns_config", "dns"),
        Map.entry("ContainerSpec.healthcheck", "health"), Map.entry("ContainerSpec.mounts", "mount"),
        Map.entry("ContainerSpec.secrets", "secret"), Map.entry("ContainerSpec.configs", "config"),
        Map.entry("ContainerSpec.pidsLimit", "limit pids"), Map.entry("ContainerSpec.ulimits", "ulimit"),
        Map.entry("ContainerSpec.sysctls", "sysctl"), Map.entry("ContainerSpec.privileges", ""),
        Map.entry("ResourceRequirements.limits", "limit"), Map.entry("ResourceRequirements.reservations", "reserve"),
        Map.entry("Resources.nano_cpus", "cpu"), Map.entry("Resources.memory_bytes", "memory"),
        Map.entry("Resources.generic", "generic resource"),
        Map.entry("Placement.constraints", "constraint"), Map.entry("Placement.preferences", "placement preference"),
        Map.entry("Placement.max_replicas", "replicas max per node"),
        Map.entry("EndpointSpec.mode", "endpoint mode"), Map.entry("EndpointSpec.ports", "port"),
        Map.entry("BoolValue.value", ""), Map.entry("Int64Value.value", ""));

    SortedMap<String, Text> of(Message message) {
      SortedMap<String, Text> fields = new TreeMap<>();
      message.getAllFields().forEach((field, value) -> add(fields, field, value));
      return fields;
    }

    private void add(SortedMap<String, Text> fields, FieldDescriptor field, Object value) {
      String word = DISPLAY_NAMES.getOrDefault(field.getContainingType().getName() + "." + field.getName(),
          field.getName().replace('_', ' '));
      if (field.isMapField()) {
        for (Object entry : (List<?>) value) {
          SortedMap<String, Text> pair = of((Message) entry);
          put(fields, joined(word, pair.getOrDefault("key", Text.NONE).value), pair.getOrDefault("value", Text.NONE).value,
              false);
        }
      } else if (value instanceof List<?> ports && ports.size() > PortLimits.MAX_HOST_PORTS
          && ports.getFirst() instanceof PortConfig) {
        List<PortConfig> configs = ports.stream().map(PortConfig.class::cast).toList();
        for (PublishedRange range : PublishedRange.of(configs, Annotations.getDefaultInstance())) {
          put(fields, joined(word, range.targets().toString()), range.ports().numbers() + " " + word(range.mode().name()), true);
        }
      } else if (field.isRepeated() && field.getJavaType() == JavaType.MESSAGE) {
        for (Object part : (List<?>) value) {
          put(fields, joined(word, key((Message) part)), line((Message) part), part instanceof PortConfig);
        }
      } else if (word.equals("env")) {
        for (Object variable : (List<?>) value) {
          String[] pair = variable.toString().split("=", 2);
          put(fields, joined(word, pair[0]), pair.length == 1 ? "" : pair[1], false);
        }
      } else if (field.isRepeated()) {
        put(fields, word, ((List<?>) value).stream().map(Object::toString)
            .collect(Collectors.joining(word.equals("constraint") ? ", " : " ")), word.equals("constraint"));
      } else if (value instanceof Message message && !(value instanceof Duration)) {
        of(message).forEach((name, text) -> put(fields, joined(word, name), text.value, text.open));
      } else {
        put(fields, word, text(field, value), word.equals("image")
            || field.getJavaType() != JavaType.STRING && field.getJavaType() != JavaType.BYTE_STRING);
      }
    }

    /** Two entries with the same name, such as a port published twice, become one field. An empty text is a value, too. */
    private static void put(SortedMap<String, Text> fields, String name, String value, boolean open) {
      fields.merge(name, new Text(value.isEmpty() ? "\"\"" : value, open),
          (one, other) -> new Text(one.value + ", " + other.value, one.open && other.open));
    }

    private static String joined(String word, String name) {
      return word.isEmpty() || name.isEmpty() ? word + name : word + " " + name;
    }

    /** The key by which users identify a list element. */
    private String key(Message part) {
      return switch (part) {
        case Mount mount -> mount.getTarget();
        case PortConfig port -> Integer.toUnsignedString(port.getTargetPort()) + "/" + word(port.getProtocol().name());
        case SecretReference secret -> secret.getSecretName();
        case ConfigReference config -> config.getConfigName();
        case NetworkAttachmentConfig network -> networkNames.apply(network.getTarget());
        case ContainerSpec.Ulimit limit -> limit.getName();
        case GenericResource resource when resource.hasNamedResourceSpec() -> resource.getNamedResourceSpec().getKind();
        case GenericResource resource -> resource.getDiscreteResourceSpec().getKind();
        default -> "";
      };
    }

    private String line(Message part) {
      if (part instanceof Mount mount && Upload.of(mount).isPresent()) {
        return "uploaded directory, version " + Upload.of(mount).get().version();
      }
      return of(part).entrySet().stream().map(field -> field.getKey() + " " + field.getValue().value)
          .collect(Collectors.joining(", "));
    }

    private static String text(FieldDescriptor field, Object value) {
      return switch (field.getContainingType().getName() + "." + field.getName()) {
        case "Resources.nano_cpus" -> Amounts.cpus((Long) value);
        case "Resources.memory_bytes", "TmpfsOptions.size_bytes" -> Amounts.bytes((Long) value);
        case "FileTarget.mode", "TmpfsOptions.mode" -> "0" + Integer.toOctalString((Integer) value);
        default -> switch (value) {
          case Duration span -> word(WireTime.duration(span).toString().substring("PT".length()));
          case EnumValueDescriptor constant -> word(constant.getName());
          case ByteString bytes -> bytes.size() + " bytes";
          default -> value.toString();
        };
      };
    }

    private static String word(String constant) {
      return constant.toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
