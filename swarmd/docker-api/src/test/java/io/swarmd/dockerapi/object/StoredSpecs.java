package io.swarmd.dockerapi.object;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Specs as a cluster may have stored them from any client, with all or some fields set. */
public final class StoredSpecs {

  /** For these oneofs, only one choice gives a service that the Engine API can change. */
  private static final Map<String, String> CHOICES = Map.of("runtime", "container");
  /** Options of tmpfs mounts are JSON in a text field, or anything that other programs stored there. */
  private static final List<String> MOUNT_OPTIONS = List.of("[[\"a\",\"b\"]]", "[ [ \"exec\" ] ]", "null", "exec");

  private final Random chance;
  private final boolean whole;
  private int texts;

  private StoredSpecs(Random chance, boolean whole) {
    this.chance = chance;
    this.whole = whole;
  }

  /** @param whole whether to set all fields that can be set together */
  public static ServiceSpec service(Random chance, boolean whole) {
    ServiceSpec.Builder spec = ((ServiceSpec) any(ServiceSpec.getDefaultInstance(), chance, whole)).toBuilder();
    if (spec.getTask().getResources().hasSwapBytes()) {
      spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(1L << 30);
    }
    if (!spec.getTask().hasContainer()) {
      spec.getTaskBuilder().getContainerBuilder().setImage("img");
    }
    return spec.build();
  }

  public static Message any(Message empty, Random chance, boolean whole) {
    return new StoredSpecs(chance, whole).message(empty);
  }

  private Message message(Message empty) {
    Message.Builder builder = empty.newBuilderForType();
    Map<OneofDescriptor, FieldDescriptor> chosen = new HashMap<>();
    for (OneofDescriptor oneof : empty.getDescriptorForType().getOneofs()) {
      String only = CHOICES.get(oneof.getName());
      chosen.put(oneof, only != null ? empty.getDescriptorForType().findFieldByName(only)
          : oneof.getField(chance.nextInt(oneof.getFieldCount())));
    }
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      OneofDescriptor oneof = field.getContainingOneof();
      boolean needed = whole || field.getName().equals("target");
      if (oneof != null ? chosen.get(oneof) != field : !needed && chance.nextBoolean()) {
        continue;
      }
      if (field.isRepeated()) {
        for (int count = whole ? 2 : chance.nextInt(3); count > 0; count--) {
          builder.addRepeatedField(field, value(builder, field));
        }
      } else {
        builder.setField(field, value(builder, field));
      }
    }
    return builder.build();
  }

  /** Avoids the zero value of enums, unless fields may be unset. */
  private Object value(Message.Builder builder, FieldDescriptor field) {
    if (field.getName().equals("nameservers")) {
      return "2001:db8::" + texts++;
    }
    int least = whole ? 1 : 0;
    return switch (field.getJavaType()) {
      case INT -> least + chance.nextInt(1 << 20);
      case LONG -> least + chance.nextLong(1L << 60);
      case FLOAT -> (least + chance.nextInt(100)) / 4f;
      case DOUBLE -> (least + chance.nextInt(100)) / 4d;
      case BOOLEAN -> whole || chance.nextBoolean();
      case STRING -> field.getFullName().endsWith("TmpfsOptions.options")
          ? MOUNT_OPTIONS.get(chance.nextInt(MOUNT_OPTIONS.size())) : "text " + texts++ + " ü\"<";
      case BYTE_STRING -> ByteString.copyFromUtf8("bytes " + chance.nextInt(1000));
      case ENUM -> field.getEnumType().getValues().get(
          whole ? field.getEnumType().getValues().size() - 1 : chance.nextInt(field.getEnumType().getValues().size()));
      case MESSAGE -> {
        Message empty = builder.newBuilderForField(field).build();
        yield switch (empty) {
          case Duration span -> span.toBuilder().setSeconds(least + chance.nextInt(2)).build();
          case Timestamp time -> time.toBuilder().setSeconds(1 + chance.nextInt(1 << 30)).build();
          default -> message(empty);
        };
      }
    };
  }
}
