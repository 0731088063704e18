package io.swarmd.controlapi.call;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Refuses specs with unknown enum values, which newer clients might send. If they were stored, no control loop and no node could
 * handle them. Pure.
 */
public final class KnownValues {

  /** The fields of each type that are enums or contain some. Most types have none, and every spec is checked. */
  private static final Map<Descriptor, List<FieldDescriptor>> FIELDS = new ConcurrentHashMap<>();

  private KnownValues() {}

  public static void check(Message spec) {
    fault(spec).ifPresent(fault -> {
      throw Refusal.invalidArgument(fault);
    });
  }

  /** Returns the path of the first unknown value. */
  private static Optional<String> fault(Message message) {
    for (FieldDescriptor field : FIELDS.computeIfAbsent(message.getDescriptorForType(), KnownValues::withEnums)) {
      Optional<String> fault = field.isRepeated()
          ? ((List<?>) message.getField(field)).stream().flatMap(each -> fault(field, each).stream()).findFirst()
          : message.hasField(field) ? fault(field, message.getField(field)) : Optional.empty();
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> fault(FieldDescriptor field, Object value) {
    return switch (value) {
      case Message part -> fault(part).map(fault -> field.getName() + "." + fault);
      case EnumValueDescriptor known when known.getIndex() >= 0 -> Optional.empty();
      case EnumValueDescriptor unknown -> Optional.of(field.getName() + ": " + unknown.getNumber()
          + " is not one of " + field.getEnumType().getValues().stream()
              .map(each -> each.getNumber() + " (" + each.getName() + ")").collect(Collectors.joining(", ")));
      default -> Optional.empty();
    };
  }

  private static List<FieldDescriptor> withEnums(Descriptor type) {
    return type.getFields().stream().filter(field -> isOrHasEnum(field, new HashSet<>())).toList();
  }

  /** @param seen the types on the current path, as a type may contain itself */
  private static boolean isOrHasEnum(FieldDescriptor field, Set<Descriptor> seen) {
    return switch (field.getJavaType()) {
      case ENUM -> true;
      case MESSAGE -> seen.add(field.getMessageType())
          && field.getMessageType().getFields().stream().anyMatch(part -> isOrHasEnum(part, seen));
      default -> false;
    };
  }
}
