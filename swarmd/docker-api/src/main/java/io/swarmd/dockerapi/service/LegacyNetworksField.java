package io.swarmd.dockerapi.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.ServiceSpec;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.object.ServiceShapes;
import io.swarmd.dockerapi.shape.Member;
import java.util.List;
import java.util.Optional;

/**
 * Clients of API 1.24 have a service's networks next to the task template, those since 1.52 only in it. Each client gets them
 * where it expects them, and its changes are stored in the right place.
 */
final class LegacyNetworksField {

  private static final String NAME = "Networks";
  private static final String TEMPLATE = "TaskTemplate";

  private LegacyNetworksField() {}

  private static boolean supportsTemplateField(ApiVersion client) {
    return !client.before(1, 25);
  }

  private static boolean supportsLegacyField(ApiVersion client) {
    return client.before(1, 52);
  }

  /** Returns the service's JSON for a client's version. */
  static JsonNode forClient(ApiVersion client, ObjectNode service) {
    for (String member : List.of("Spec", "PreviousSpec")) {
      if (service.path(member) instanceof ObjectNode spec && spec.path(TEMPLATE) instanceof ObjectNode template) {
        if (!supportsTemplateField(client) && template.has(NAME)) {
          spec.set(NAME, template.get(NAME));
        } else if (!supportsLegacyField(client) && spec.remove(NAME) instanceof JsonNode beside && !template.has(NAME)) {
          template.set(NAME, beside);
        }
      }
    }
    return service;
  }

  /**
   * Moves the networks that a client sent to their place.
   *
   * @return whether to keep those that are stored beside the template, whatever the client sent there
   */
  static boolean relocate(ApiVersion client, JsonNode sent, ServiceSpec stored) {
    Optional<ObjectNode> template =
        Member.find(sent, TEMPLATE).filter(ObjectNode.class::isInstance).map(ObjectNode.class::cast);
    boolean inTemplate = stored.getTask().getNetworksCount() > 0;
    if (!supportsTemplateField(client) && inTemplate) {
      template.ifPresent(given -> moveToTemplate(sent, given, stored));
      return true;
    }
    if (!supportsLegacyField(client) && !inTemplate && stored.getNetworksCount() > 0) {
      template.ifPresent(given -> keepLegacyField((ObjectNode) sent, given, stored));
    }
    return false;
  }

  /** Moves the networks into the template, unless those beside it did not change and the template has its own. */
  private static void moveToTemplate(JsonNode sent, ObjectNode template, ServiceSpec stored) {
    JsonNode beside = Member.find(sent, NAME).orElseGet(JsonNodeFactory.instance::arrayNode);
    if (Member.find(template, NAME).isEmpty() || !beside.equals(ServiceShapes.SPEC.toJson(stored).path(TEMPLATE).path(NAME))) {
      template.set(NAME, beside);
    }
  }

  /** Managers accept changed networks only in the template, so changed ones move there. */
  private static void keepLegacyField(ObjectNode sent, ObjectNode template, ServiceSpec stored) {
    JsonNode given = Member.find(template, NAME).orElseGet(JsonNodeFactory.instance::arrayNode);
    if (given.equals(ServiceShapes.SPEC.toJson(stored).path(NAME))) {
      template.remove(NAME);
    } else {
      sent.putArray(NAME);
    }
  }
}
