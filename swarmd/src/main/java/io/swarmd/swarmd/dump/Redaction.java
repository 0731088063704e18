package io.swarmd.swarmd.dump;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.swarmd.model.visibility.VisibleFields;
import java.util.List;

/**
 * Hides all text and bytes of objects that {@link VisibleFields} does not list as public, and commands with their output
 * (docs/reference/control/swarmctl.md, 20).
 */
final class Redaction {

  private static final String REDACTED = "REDACTED";

  private Redaction() {}

  static Message of(Message object) {
    Message.Builder shown = object.toBuilder();
    object.getAllFields().forEach((field, value) -> {
      if (field.getJavaType() == JavaType.MESSAGE) {
        shown.setField(field, field.isRepeated() ? ((List<?>) value).stream().map(each -> of((Message) each)).toList()
            : of((Message) value));
      } else if (isText(field) && (!VisibleFields.isPublic(field) || isCommand(object, field))) {
        hide(shown, field);
      } else if (VisibleFields.isError(field)) {
        shown.setField(field, VisibleFields.withoutOutput((String) value));
      }
    });
    return shown.build();
  }

  private static boolean isCommand(Message object, FieldDescriptor field) {
    if (field.getContainingType().getName().equals("LabelsEntry") && field.getName().equals("value")) {
      return VisibleFields.isCommandLabel((String) object.getField(field.getContainingType().findFieldByName("key")));
    }
    return VisibleFields.isCommand(field);
  }

  private static boolean isText(FieldDescriptor field) {
    return field.getJavaType() == JavaType.STRING || field.getJavaType() == JavaType.BYTE_STRING;
  }

  private static void hide(Message.Builder shown, FieldDescriptor field) {
    if (field.getJavaType() == JavaType.BYTE_STRING) {
      shown.clearField(field);
    } else {
      shown.setField(field, field.isRepeated() ? List.of(REDACTED) : REDACTED);
    }
  }
}
