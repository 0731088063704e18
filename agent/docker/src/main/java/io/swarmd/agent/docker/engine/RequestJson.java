package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Changes requests to an Engine in their JSON form. */
public final class RequestJson {

  private RequestJson() {}

  /** The list in a field. It is made if the field is absent or null. */
  public static ArrayNode list(ObjectNode object, String field) {
    return object.get(field) instanceof ArrayNode present ? present : object.putArray(field);
  }
}
