package io.swarmd.swarmd.audit;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.LoginRevocation;
import io.swarmd.api.v1.PortRange;
import io.swarmd.model.access.Policy;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The fields in which two versions of an object differ. Only values that are known to be harmless are shown. Pure. */
final class Differences {

  /** Texts of the policy that are shown, by message or field. A new message is hidden until it is listed. */
  private static final Set<String> VISIBLE_POLICY_FIELDS = Set.of("AccessPolicy.admins", "AccessPolicy.operators",
      "AccessPolicy.viewers", "Team", "TeamAllowances", "OidcProvider.issuer", "OidcProvider.client_id", "AccessToken.name");

  /**
   * @param content the value to compare
   * @param shown empty if it is hidden
   * @param unset the text for a version without the field
   */
  private record Value(Object content, Optional<String> shown, String unset) {}

  private Differences() {}

  /** @param before the default instance for a new object */
  static List<SpecDifference> between(Message before, Message after, StoreView view) {
    if (after instanceof Service service) {
      return SpecDifference.between(((Service) before).getSpec(), service.getSpec(),
          id -> view.get(Table.NETWORK, id).map(Table.NETWORK::objectName).orElse(id));
    }
    Map<String, Value> old = fields(before);
    Map<String, Value> now = fields(after);
    Set<String> names = new TreeSet<>(old.keySet());
    names.addAll(now.keySet());
    return names.stream().filter(name -> !now.containsKey(name) || !now.get(name).equals(old.get(name))).map(name -> {
      Value any = now.getOrDefault(name, old.get(name));
      return new SpecDifference(name, text(old.get(name), any), text(now.get(name), any), any.shown().isPresent());
    }).toList();
  }

  private static String text(Value value, Value other) {
    return value == null ? other.unset() : value.shown().orElse("hidden");
  }

  /** The name and labels of an object; those of its service for a task. */
  static Annotations annotations(Message object) {
    return switch (object) {
      case Service service -> service.getSpec().getAnnotations();
      case Task task -> task.getServiceAnnotations();
      case Network network -> network.getSpec().getAnnotations();
      case Secret secret -> secret.getSpec().getAnnotations();
      case Config config -> config.getSpec().getAnnotations();
      case Volume volume -> volume.getSpec().getAnnotations();
      default -> Annotations.getDefaultInstance();
    };
  }

  /** The fields that users set. */
  private static SortedMap<String, Value> fields(Message object) {
    SortedMap<String, Value> fields = new TreeMap<>();
    switch (object) {
      case Cluster cluster -> {
        add(fields, "", cluster.getSpec());
        add(fields, "join token", cluster.getRootCa().getJoinTokens());
        if (cluster.getUnlockKeysCount() > 0) {
          fields.put("unlock key", new Value(cluster.getUnlockKeysList(), Optional.empty(), ""));
        }
      }
      case Resource resource when resource.getId().equals(Policy.ID) -> add(fields, "", Policy.of(resource).message());
      case Resource resource -> add(fields, "", resource.toBuilder().clearId().clearMeta().build());
      case Extension extension -> add(fields, "", extension.toBuilder().clearId().clearMeta().build());
      case Task task -> add(fields, "", Task.newBuilder().setDesiredStateValue(task.getDesiredStateValue()).build());
      case Node node -> add(fields, "", node.getSpec());
      default -> add(fields, "", (Message) object.getField(object.getDescriptorForType().findFieldByName("spec")));
    }
    return fields;
  }

  private static void add(Map<String, Value> fields, String path, Message message) {
    message.getAllFields().forEach((field, value) -> {
      String name = (path + " " + displayName(field)).strip();
      if (field.isMapField()) {
        // People put passwords into labels and options, too.
        for (Object entry : (List<?>) value) {
          fields.put(name + " " + part((Message) entry, "key"), new Value(entry, Optional.empty(), ""));
        }
      } else if (field.getJavaType() != JavaType.MESSAGE) {
        fields.put(name, isShown(field)
            ? new Value(value, Optional.of(plain(value)), field.getJavaType() == JavaType.STRING || field.isRepeated() ? ""
                : plain(field.getDefaultValue()))
            : new Value(value, Optional.empty(), ""));
      } else if (field.isRepeated() && field.getMessageType() == PortRange.getDescriptor()) {
        fields.put(name, new Value(value, Optional.of(plain(value)), ""));
      } else if (field.isRepeated() && field.getMessageType() == LoginRevocation.getDescriptor()) {
        for (Object entry : (List<?>) value) {
          LoginRevocation revocation = (LoginRevocation) entry;
          fields.put("revocation " + revocation.getName(),
              new Value(entry, Optional.of(WireTime.instant(revocation.getAt()).toString()), ""));
        }
      } else if (field.isRepeated()) {
        List<?> parts = (List<?>) value;
        for (int i = 0; i < parts.size(); i++) {
          String own = part((Message) parts.get(i), "name");
          add(fields, name + " " + (own.isEmpty() ? i + 1 : own), (Message) parts.get(i));
        }
      } else {
        add(fields, name, (Message) value);
      }
    });
  }

  private static String displayName(FieldDescriptor field) {
    return switch (field.getName()) {
      case "annotations" -> "";
      case "labels" -> "label";
      case "teams" -> "team";
      case "tokens" -> "token";
      case "desired_role" -> "role";
      default -> field.getName().replace('_', ' ');
    };
  }

  private static String part(Message message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    return field == null ? "" : message.getField(field).toString();
  }

  private static boolean isShown(FieldDescriptor field) {
    String message = field.getContainingType().getName();
    return switch (field.getJavaType()) {
      case BYTE_STRING -> false;
      case STRING -> VisibleFields.isPublic(field) || VISIBLE_POLICY_FIELDS.contains(message)
          || VISIBLE_POLICY_FIELDS.contains(message + "." + field.getName());
      default -> true;
    };
  }

  private static String plain(Object value) {
    return switch (value) {
      case List<?> list -> list.stream().map(Differences::plain).collect(Collectors.joining(", "));
      case EnumValueDescriptor constant -> constant.getName().toLowerCase(Locale.ROOT);
      case PortRange ports -> ports.getFirst() + (ports.getFirst() == ports.getLast() ? "" : "-" + ports.getLast());
      default -> value.toString();
    };
  }
}
