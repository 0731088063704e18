package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.v1.AccessPolicy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The ways into a manager's web UI that an access policy can close. Its node reports the name as an engine label. */
public enum WebLogin {
  LOCAL("the one-time link"),
  PASSWORD("the password"),
  PROVIDER("the login");

  public static final String LABEL = "swarmd.web-login";

  private final String description;

  WebLogin(String description) {
    this.description = description;
  }

  public Map<String, String> labels() {
    return Map.of(LABEL, name());
  }

  public static Stream<String> warnings(AccessPolicy policy, Collection<Node> managers) {
    boolean hasProvider = policy.hasOidc();
    return Stream.of(values()).filter(login -> login != PROVIDER || !hasProvider).flatMap(login -> {
      List<String> names = managers.stream().filter(login::isUsedBy).map(NodeName::of).sorted().toList();
      return names.isEmpty() ? Stream.empty() : Stream.of("this policy disables " + login.description + " at the web UI of "
          + String.join(", ", names) + ", also for admins: use 'swarmctl web'"
          + (hasProvider ? ", or log in at the provider" : ""));
    });
  }

  private boolean isUsedBy(Node node) {
    return name().equals(node.getDescription().getEngine().getLabelsOrDefault(LABEL, ""));
  }
}
