package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import java.util.Base64;

/** Strings, booleans and bytes. */
enum PlainValues implements Values.Located {

  TEXT {
    @Override
    public JsonNode write(Object value) {
      return new TextNode((String) value);
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return text(json, place);
    }
  },

  TRUTH {
    @Override
    public JsonNode write(Object value) {
      return BooleanNode.valueOf((Boolean) value);
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      if (!json.isBoolean()) {
        throw BodyFault.malformed(place + " must be true or false");
      }
      return json.booleanValue();
    }
  },

  BYTES {
    @Override
    public JsonNode write(Object value) {
      return new TextNode(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      try {
        return ByteString.copyFrom(Base64.getDecoder().decode(text(json, place)));
      } catch (IllegalArgumentException notBase64) {
        throw BodyFault.malformed(place + " must be base64");
      }
    }
  };

  static String text(JsonNode json, FieldLocation place) {
    if (!json.isTextual()) {
      throw BodyFault.malformed(place + " must be a string");
    }
    return json.textValue();
  }
}
