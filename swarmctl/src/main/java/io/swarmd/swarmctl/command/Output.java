package io.swarmd.swarmctl.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.model.template.Value;
import io.swarmd.model.time.Durations;
import io.swarmd.swarmctl.text.Times;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Output of objects as ids, as JSON, or as text. */
public final class Output {

  /** The flag of commands that show one object. */
  public static final Flag FORMAT = Flag.text(
      "--format", "table", "output format: table, json, or a template over the JSON fields ({{.id}})")
      .oneOf("table", "json");
  public static final Flag INSPECT_FORMAT = FORMAT.shorthand("-f");
  public static final Flag PRETTY = Flag.toggle("--pretty", "print in a human-readable format (the default)");
  public static final Flag QUIET = Flag.toggle("--quiet", "-q", "show ids only");

  private Output() {}

  /** Shows one object in the requested format; {@code text} prints it for people. */
  public static void one(Invocation in, Message object, Runnable text) {
    one(in, object, () -> json(object), text);
  }

  /** Like the method above, with {@code json} for the JSON format. */
  public static void one(Invocation in, Message object, Supplier<String> json, Runnable text) {
    switch (OutputFormat.of(in)) {
      case OutputFormat.Json ignored -> in.out().print(json.get() + System.lineSeparator());
      case OutputFormat.Custom custom ->
          in.printAsIs(in.expanded(custom.expand(new MessageValue(DockerFields.usedIn(custom.text())).of(object))));
      case OutputFormat.Table ignored -> text.run();
      case OutputFormat.Ids ignored -> text.run();
    }
  }

  /** Shows the object for each argument, with an empty line between two texts. */
  public static void each(Invocation in, Consumer<String> show) {
    boolean apart = OutputFormat.of(in) instanceof OutputFormat.Table;
    in.forEachArgument(typed -> {
      if (apart && !typed.equals(in.arguments().getFirst())) {
        in.out().println();
      }
      show.accept(typed);
    });
  }

  /** Returns an object's JSON with another message as an additional field. */
  public static String json(Message object, String name, Message part) {
    return json(object, name, json(part));
  }

  /** Returns an object's JSON with JSON text as an additional field. */
  public static String json(Message object, String name, String part) {
    return withField(json(object), name, part);
  }

  /** Adds JSON text as a field to a JSON object. */
  public static String withField(String whole, String name, String part) {
    String fields = whole.substring(0, whole.lastIndexOf('}')).stripTrailing();
    // Line breaks occur only between fields, as they are escaped in texts.
    return fields + (fields.equals("{") ? "" : ",") + "\n  \"" + name + "\": "
        + part.replace("\n", "\n  ") + "\n}";
  }

  public static String json(Message object) {
    return print(JsonFormat.printer(), object);
  }

  public static String jsonWithZeros(Message object) {
    return print(JsonFormat.printer().alwaysPrintFieldsWithNoPresence(), object);
  }

  public static String jsonLine(Message object) {
    return print(JsonFormat.printer().omittingInsignificantWhitespace(), object);
  }

  private static String print(JsonFormat.Printer printer, Message object) {
    try {
      return printer.print(object);
    } catch (InvalidProtocolBufferException unknownAny) {
      throw new CommandException("cannot show this as JSON: " + unknownAny.getMessage());
    }
  }

  /**
   * Converts messages to values for templates. Fields have their JSON names, and exist whether they are set or not. A message
   * that is not set is nil, which templates can check.
   */
  private record MessageValue(DockerFields dockerFields) {

    Value of(Message message) {
      return switch (message) {
        case Timestamp moment -> Value.text(Times.exact(moment));
        case com.google.protobuf.Duration span ->
            Value.text(Durations.format(Duration.ofSeconds(span.getSeconds(), span.getNanos())));
        default -> {
          SequencedMap<String, Value> fields = new LinkedHashMap<>();
          message.getDescriptorForType().getFields()
              .forEach(field -> fields.put(field.getJsonName(), field(message, field)));
          dockerFields.addTo(fields, message.getDescriptorForType());
          yield Value.fields(fields);
        }
      };
    }

    private Value field(Message message, FieldDescriptor field) {
      if (field.isMapField()) {
        return mapping(message, field);
      }
      if (field.isRepeated()) {
        return Value.sequence(((List<?>) message.getField(field)).stream().map(this::single).toList());
      }
      return field.hasPresence() && !message.hasField(field) ? Value.NOTHING : single(message.getField(field));
    }

    /**
     * Maps with text values become maps, as templates may read missing keys; other maps become objects with the keys as fields.
     */
    private Value mapping(Message message, FieldDescriptor field) {
      FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
      FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
      List<Message> entries = ((List<?>) message.getField(field)).stream().map(Message.class::cast).toList();
      if (value.getJavaType() == FieldDescriptor.JavaType.STRING) {
        return Value.mapping(entries.stream().collect(Collectors.toMap(
            entry -> entry.getField(key).toString(), entry -> entry.getField(value).toString())));
      }
      SequencedMap<String, Value> fields = new LinkedHashMap<>();
      entries.forEach(entry -> fields.put(entry.getField(key).toString(), single(entry.getField(value))));
      return Value.fields(fields);
    }

    private Value single(Object value) {
      return switch (value) {
        case Message part -> of(part);
        case ByteString bytes -> Value.text(bytes);
        case EnumValueDescriptor named -> Value.text(named.getName());
        case Boolean truth -> new Value.Truth(truth);
        case Double number -> new Value.Decimal(number);
        case Float number -> new Value.Decimal(number);
        case Number number -> new Value.Whole(number.longValue());
        default -> Value.text(value.toString());
      };
    }
  }
}
