package io.swarmd.model.release;

import com.google.common.io.Resources;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The calls, fields and service labels that the previous release lacks. It would ignore them, or exit if the log changes such a
 * field at the top level of an object.
 *
 * @param names full protobuf names, and the names of labels
 */
public record Additions(Set<String> names) {

  /** {@code StoredFieldsTest} generates this file. */
  public static final String FILE = "additions.txt";

  public static final Additions CURRENT = read();

  private static Additions read() {
    try {
      return new Additions(Set.copyOf(Resources.readLines(Additions.class.getResource(FILE), StandardCharsets.UTF_8)));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** @param fullMethodName as gRPC writes it */
  public boolean hasCall(String fullMethodName) {
    return names.contains(fullMethodName.replace('/', '.'));
  }

  public boolean has(FieldDescriptor field) {
    return names.contains(field.getFullName());
  }

  /** Returns one of the added labels that the object has, as words for users. */
  public Optional<String> labelIn(Annotations object) {
    return object.getLabelsMap().keySet().stream().filter(names::contains).sorted().findFirst().map(name -> "label " + name);
  }

  /** Returns one of the added fields and labels that a message has at any depth, as words for users. */
  public Optional<String> anyIn(Message message) {
    if (message instanceof Annotations annotations && labelIn(annotations).isPresent()) {
      return labelIn(annotations);
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      Optional<String> found = has(field.getKey()) ? Optional.of("field " + field.getKey().getName()) : inValue(field.getValue());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<String> inValue(Object value) {
    return switch (value) {
      case Message message -> anyIn(message);
      case List<?> values -> values.stream().flatMap(each -> inValue(each).stream()).findFirst();
      default -> Optional.empty();
    };
  }
}
