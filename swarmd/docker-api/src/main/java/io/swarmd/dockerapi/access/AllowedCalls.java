package io.swarmd.dockerapi.access;

import io.swarmd.model.access.Rights;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Lists the calls that non-admins may make; all others are rejected (docs/reference/teams/docker-api.md, 4.2). Managers check the
 * objects. Pure.
 */
final class AllowedCalls {

  /** The least role that a call needs. */
  enum Role {
    ANY("users with a role"), MEMBER("members of teams"), OPERATOR("operators"), ADMIN("admins");

    private final String audience;

    Role(String audience) {
      this.audience = audience;
    }

    String audience() {
      return audience;
    }

    boolean isIn(Rights rights) {
      return rights.admin() || switch (this) {
        case ANY -> rights.isKnown();
        case MEMBER -> !rights.teams().isEmpty();
        case OPERATOR -> rights.operator();
        case ADMIN -> false;
      };
    }
  }

  private record Rule(Role role, String method, Pattern path) {

    Rule(Role role, String method, String path) {
      this(role, method, Pattern.compile(path.replace("ID", "[^/]+")));
    }
  }

  /** This name goes to the node's Engine, so it has no parts such as {@code ..} and no encoding but that of {@code @}. */
  private static final String IMAGE = "(?:/[A-Za-z0-9][A-Za-z0-9._:@-]*+(?:%40[a-z0-9:]++)?){1,20}";

  private static final List<Rule> RULES = List.of(
      new Rule(Role.ANY, "GET", "/(version|info|events)"),
      new Rule(Role.ANY, "GET", "/(services|tasks|nodes|networks|secrets|configs|volumes)(/ID)?"),
      // "docker inspect" requests these first, and continues only after "not found".
      new Rule(Role.ANY, "GET", "/(containers/ID|images/.+|plugins/.+)/json"),
      new Rule(Role.MEMBER, "GET", "/(services|tasks)/ID/logs"),
      new Rule(Role.MEMBER, "GET", "/distribution" + IMAGE + "/json"),
      new Rule(Role.MEMBER, "POST", "/auth"),
      new Rule(Role.MEMBER, "POST", "/(services|networks|secrets|configs|volumes)/create"),
      new Rule(Role.MEMBER, "POST", "/(services|secrets|configs)/ID/update"),
      new Rule(Role.MEMBER, "PUT", "/volumes/ID"),
      new Rule(Role.MEMBER, "DELETE", "/(services|networks|secrets|configs|volumes)/ID"),
      new Rule(Role.MEMBER, "GET", "/containers/ID/(logs|stats|top|changes|archive|export)"),
      new Rule(Role.MEMBER, "HEAD", "/containers/ID/archive"),
      new Rule(Role.MEMBER, "PUT", "/containers/ID/archive"),
      new Rule(Role.MEMBER, "POST", "/containers/ID/(exec|attach|resize|wait)"),
      new Rule(Role.MEMBER, "GET", "/exec/ID/json"),
      new Rule(Role.MEMBER, "POST", "/exec/ID/(start|resize)"),
      // Managers check the method, see CallGateway.
      new Rule(Role.ANY, "POST", "/swarmd/calls/[\\w.]+/\\w+"),
      new Rule(Role.OPERATOR, "POST", "/nodes/ID/update"),
      new Rule(Role.OPERATOR, "DELETE", "/nodes/ID"));

  private static final Pattern VIEWER_SOCKET_PATHS = Pattern.compile("/(containers|images)/json|/containers/[^/]+/stats");

  private AllowedCalls() {}

  /** Whether the viewer socket serves this call in addition to those open to every role. */
  static boolean isForViewerSocket(String method, String path) {
    return method.equals("GET") && VIEWER_SOCKET_PATHS.matcher(path).matches();
  }

  /** An alternative to suggest for a denied call; empty if none. */
  static String advice(String path) {
    return path.equals("/containers/json") ? "; 'docker service ps' lists tasks, and 'swarmctl task exec' runs a command in one"
        : "";
  }

  /** @param path without the version, and not decoded */
  static Role roleFor(String method, String path) {
    return RULES.stream().filter(rule -> rule.method.equals(method) && rule.path.matcher(path).matches()).findFirst()
        .map(Rule::role).orElse(Role.ADMIN);
  }
}
