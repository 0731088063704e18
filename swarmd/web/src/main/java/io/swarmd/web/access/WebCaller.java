package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.text.VisibleText;
import java.util.Optional;

/**
 * The user who makes a request, with the access policy that applies.
 *
 * @param user without a policy its way is unknown, so that managers give it nothing once there is one
 */
public record WebCaller(User user, Optional<Policy> policy) {

  /** Without a policy, this group marks a certificate that is for viewing only. */
  static final String VIEW_ONLY = "web:view-only";

  boolean hasViewerCertificate() {
    return policy.isPresent() ? user.getWay() == User.Way.VIEWER_LISTENER : user.getGroupsList().contains(VIEW_ONLY);
  }

  public Rights rights() {
    return Rights.of(Optional.of(user), policy);
  }

  /** The policy in a form that can be compared. */
  public Optional<AccessPolicy> rules() {
    return policy.map(Policy::message);
  }

  /** The user's details for the page. */
  public ObjectNode json() {
    Rights rights = rights();
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("name", VisibleText.message(user.getName()))
        .put("admin", rights.admin()).put("operator", rights.operator()).put("viewer", rights.viewer())
        .put("session", user.getWay() == User.Way.OIDC);
    ArrayNode teams = json.putArray("teams");
    rights.teams().forEach(team -> teams.add(team.getName()));
    return json;
  }

  /** The error for a user without a role. */
  String rejectionMessage() {
    return "user " + VisibleText.message(user.getName()) + " has no role in the access policy of this cluster";
  }
}
