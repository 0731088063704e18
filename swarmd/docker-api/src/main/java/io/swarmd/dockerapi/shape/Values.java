package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Optional;

/** Converts the values of a field from and to JSON. */
public interface Values {

  /** @param value in the type that protobuf's reflection uses */
  JsonNode write(Object value);

  /**
   * Returns the value in the type that protobuf's reflection uses.
   *
   * @param place the location, for error messages
   * @throws BodyFault when it is malformed
   */
  Object read(JsonNode json, String place);

  /** Like the method above, with the client's version; conversions that depend on it implement {@link Located}. */
  default Object read(JsonNode json, FieldLocation place) {
    return read(json, place.toString());
  }

  /** Returns the new value of a field; parts of the stored value stay that the client's version does not have. */
  default Object onto(Object stored, JsonNode json, FieldLocation place) {
    return read(json, place);
  }

  /** Returns a field's value when its member is missing; empty to unset the field. */
  default Optional<Object> whenAbsent(Optional<Object> stored, FieldLocation place) {
    return Optional.empty();
  }

  /** Whether an element of a list is a changed version of the stored one. */
  default boolean isSame(Object stored, JsonNode json) {
    return false;
  }

  /** Returns the default conversion for a field's type. Messages of the cluster need a {@link Shape} instead. */
  static Values of(FieldDescriptor field) {
    FieldDescriptor value = field.isMapField() ? field.getMessageType().findFieldByName("value") : field;
    return switch (value.getType()) {
      case STRING -> PlainValues.TEXT;
      case BOOL -> PlainValues.TRUTH;
      case BYTES -> PlainValues.BYTES;
      case INT32, SINT32, SFIXED32 -> Numbers.INT32;
      case UINT32, FIXED32 -> Numbers.UINT32;
      case INT64, SINT64, SFIXED64 -> Numbers.INT64;
      case UINT64, FIXED64 -> Numbers.UINT64;
      case FLOAT -> Numbers.FLOAT;
      case DOUBLE -> Numbers.DOUBLE;
      case ENUM -> Words.of(value.getEnumType());
      case MESSAGE, GROUP -> TimeValues.of(value.getMessageType());
    };
  }

  /** A conversion that gets the location with the client's version. */
  interface Located extends Values {

    @Override
    Object read(JsonNode json, FieldLocation place);

    @Override
    default Object read(JsonNode json, String place) {
      return read(json, FieldLocation.of(place));
    }
  }
}
