package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Edits the JSON of requests to an Engine. */
public final class RequestJson {

  private RequestJson() {}

  /** Returns the field's array, creating it if absent or null. */
  public static ArrayNode list(ObjectNode object, String field) {
    return object.get(field) instanceof ArrayNode present ? present : object.putArray(field);
  }
}
