package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/** Messages that protobuf defines: timestamps, durations and wrapped values. */
final class TimeValues {

  private static final long NANOS = 1_000_000_000L;
  private static final String NO_TIME = "0001-01-01T00:00:00Z";

  private TimeValues() {}

  static Values of(Descriptor kind) {
    return switch (kind.getFullName()) {
      case "google.protobuf.Duration" -> new Span();
      case "google.protobuf.Timestamp" -> new Moment();
      case "google.protobuf.BoolValue", "google.protobuf.Int64Value", "google.protobuf.UInt64Value",
          "google.protobuf.StringValue" -> new Wrapped(kind);
      default -> throw new IllegalArgumentException(kind.getFullName() + " needs a shape");
    };
  }

  /** A duration in nanoseconds. */
  private record Span() implements Values.Located {

    @Override
    public JsonNode write(Object value) {
      Duration span = (Duration) value;
      return new LongNode(span.getSeconds() * NANOS + span.getNanos());
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      long nanos = (Long) Numbers.INT64.read(json, place);
      return Duration.newBuilder().setSeconds(nanos / NANOS).setNanos((int) (nanos % NANOS)).build();
    }
  }

  /** A duration that clients leave out when it is zero; a stored zero stays. */
  record ZeroLeftOut(Values spans) implements Values.Located {

    ZeroLeftOut() {
      this(new Span());
    }

    @Override
    public JsonNode write(Object value) {
      return spans.write(value);
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return spans.read(json, place);
    }

    @Override
    public Optional<Object> whenAbsent(Optional<Object> stored, FieldLocation place) {
      return stored.filter(Duration.getDefaultInstance()::equals);
    }
  }

  /** A time in RFC 3339, in UTC, with as many fractional digits as needed. */
  private record Moment() implements Values.Located {

    @Override
    public JsonNode write(Object value) {
      Timestamp time = (Timestamp) value;
      if (time.equals(Timestamp.getDefaultInstance())) {
        return new TextNode(NO_TIME);
      }
      String text = Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString();
      return new TextNode(text.contains(".") ? text.replaceAll("0+Z$", "Z") : text);
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      try {
        Instant time = Instant.parse(PlainValues.text(json, place));
        return json.textValue().equals(NO_TIME) ? Timestamp.getDefaultInstance()
            : Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()).build();
      } catch (DateTimeException notATime) {
        throw BodyFault.malformed(place + " must be a time such as 2026-01-31T12:00:00Z");
      }
    }
  }

  /** A value in a message of its own, so that it can be absent. */
  private record Wrapped(Descriptor kind) implements Values.Located {

    private FieldDescriptor inner() {
      return kind.findFieldByName("value");
    }

    @Override
    public JsonNode write(Object value) {
      Message message = (Message) value;
      return Values.of(inner()).write(message.getField(message.getDescriptorForType().findFieldByName("value")));
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return DynamicMessage.newBuilder(kind).setField(inner(), Values.of(inner()).read(json, place)).build();
    }
  }
}
