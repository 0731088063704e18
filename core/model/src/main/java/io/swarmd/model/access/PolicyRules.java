package io.swarmd.model.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.PortRange;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamAllowances;
import io.swarmd.model.certificate.CertificateText;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.constraint.InvalidConstraintException;
import io.swarmd.model.constraint.KnownKeys;
import io.swarmd.model.route.HostNames;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Checks a policy before it is stored (docs/reference/teams/policy.md, 1.4). Pure. */
public final class PolicyRules {

  /** Every call of a user reads the lists, and the policy is one entry of the log. */
  public static final int MAX_BYTES = 256 * 1024;
  static final int MAX_ENTRIES = 1000;
  static final int MAX_TEXT_LENGTH = 255;

  private static final int MAX_PORT = 65_535;
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,62}");
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern CAPABILITY = Pattern.compile("[A-Za-z][A-Za-z_]*");
  private static final Pattern INVISIBLE = Pattern.compile("\\p{C}|[\\p{Z}&&[^ ]]|^ | $");
  private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "[::1]");

  /**
   * An error or risk.
   *
   * @param field as the file names it, such as {@code teams.shop.stacks[1]}
   * @param text continues the sentence that the field begins
   */
  public record Finding(String field, String text) {

    @Override
    public String toString() {
      return field + " " + text;
    }
  }

  private final AccessPolicy policy;
  private final Set<String> tokens = new HashSet<>();
  private final List<Finding> errors = new ArrayList<>();

  private PolicyRules(AccessPolicy policy) {
    this.policy = policy;
  }

  /** Returns why the policy cannot be stored; empty if it can. */
  public static List<Finding> errors(AccessPolicy policy) {
    if (policy.getSerializedSize() > MAX_BYTES) {
      return List.of(new Finding("policy", "has " + policy.getSerializedSize() + " bytes, but the maximum is " + MAX_BYTES
          + ": list groups instead of their members"));
    }
    PolicyRules rules = new PolicyRules(policy);
    rules.checkAll();
    return List.copyOf(rules.errors);
  }

  /** Whether a team, a stack or a token may have this name. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  private void checkAll() {
    checkTokens();
    each("admins", policy.getAdminsList(), this::checkSubject);
    each("operators", policy.getOperatorsList(), this::checkSubject);
    each("viewers", policy.getViewersList(), this::checkSubject);
    if (policy.hasOidc()) {
      checkProvider(policy.getOidc());
    }
    Set<String> names = new HashSet<>();
    Map<String, String> owners = new HashMap<>();
    for (Team team : limited("teams", policy.getTeamsList())) {
      String field = "teams." + team.getName();
      checkName(field, team.getName());
      if (!names.add(lower(team.getName()))) {
        add(field, "is listed twice, ignoring case");
      }
      each(field + ".stacks", team.getStacksList(), (at, stack) -> {
        checkName(at, stack);
        String other = owners.putIfAbsent(lower(stack), team.getName());
        if (other != null) {
          add(at, "is " + stack + ", which team " + other + " has already: a stack belongs to one team");
        }
      });
      checkTeam(field, team);
      each(field + ".hosts", team.getHostsList(), (at, host) -> checkHost(at, host, team));
    }
  }

  private void checkHost(String field, String host, Team team) {
    try {
      if (!HostNames.parse(host).equals(host)) {
        add(field, "must be written as " + HostNames.parse(host));
      }
    } catch (IllegalArgumentException wrong) {
      add(field, "is invalid: " + wrong.getMessage());
    }
    policy.getTeamsList().stream().filter(other -> !other.getName().equals(team.getName()))
        .filter(other -> other.getHostsList().stream().anyMatch(its -> HostNames.includes(its, host))).findFirst()
        .ifPresent(other -> add(field, "is " + host + ", which team " + other.getName()
            + " has too: a host belongs to one team"));
  }

  private void checkTokens() {
    Map<String, String> digests = new HashMap<>();
    for (AccessToken token : limited("tokens", policy.getTokensList())) {
      String field = "tokens." + token.getName();
      checkName(field, token.getName());
      if (!tokens.add(token.getName())) {
        add(field, "is listed twice");
      }
      String other = digests.putIfAbsent(token.getSha256(), token.getName());
      if (!DIGEST.matcher(token.getSha256()).matches()) {
        add(field, "must be sha256: and 64 hexadecimal digits, as 'swarmctl access token' prints them, never the token itself");
      } else if (other != null) {
        add(field, "is the same token as " + other + ": create one for each");
      }
    }
  }

  private void checkSubject(String field, String entry) {
    int colon = entry.indexOf(':');
    String name = entry.substring(colon + 1);
    if (!entry.equals("*") && name.contains("*")) {
      add(field, "is " + entry + ", but patterns are not supported: use a name, or \"*\" alone for all users");
    } else if (colon >= 0 && !Set.of("ou", "group", "oidc", "token").contains(entry.substring(0, colon))) {
      add(field, "is " + entry + ": write a name, or begin with ou:, group:, oidc: or token:");
    } else if (name.isEmpty() || name.startsWith(" ")) {
      add(field, "needs a name right after the colon");
    } else if (entry.startsWith("token:") && !tokens.contains(name)) {
      add(field, "is " + entry + ", which is not listed under tokens: create it with 'swarmctl access token " + name + "'");
    } else if (entry.startsWith("oidc:") && !policy.hasOidc()) {
      add(field, "is " + entry + ", but there is no provider: add oidc with issuer and client_id");
    }
  }

  private void checkProvider(OidcProvider provider) {
    if (!isIssuer(provider.getIssuer())) {
      add("oidc.issuer", "must be an address that begins with https://, without ? or #");
    }
    checkText("oidc.client_id", provider.getClientId());
    if (!provider.getClientSecret().isEmpty()) {
      checkText("oidc.client_secret", provider.getClientSecret());
    }
    if (!provider.getDeviceAuthorizationEndpoint().isEmpty() && !isIssuer(provider.getDeviceAuthorizationEndpoint())) {
      add("oidc.device_authorization_endpoint", "must be an address that begins with https://, without ? or #");
    }
    if (!provider.getNameClaim().isEmpty()) {
      checkText("oidc.name_claim", provider.getNameClaim());
    }
    if (!provider.getGroupsClaim().isEmpty()) {
      checkText("oidc.groups_claim", provider.getGroupsClaim());
    }
    each("oidc.scopes", provider.getScopesList(), (at, scope) -> {
      if (scope.contains(" ")) {
        add(at, "contains a space: use a list, such as [email, groups]");
      }
    });
    byte[] certificates = provider.getCaCertificates().getBytes(StandardCharsets.UTF_8);
    try {
      if (certificates.length > 0 && CertificateText.containsKey(certificates)) {
        add("oidc.ca_certificates", "holds a private key: give only certificates");
      } else if (certificates.length > 0 && CertificateText.require(certificates).length == 0) {
        add("oidc.ca_certificates", "holds no certificate in PEM form: give the text of the file, not its name");
      }
    } catch (IllegalArgumentException wrong) {
      add("oidc.ca_certificates", wrong.getMessage());
    }
  }

  /** Without TLS, a man in the middle could forge the provider's keys, unless it runs on the manager itself. */
  private static boolean isIssuer(String text) {
    try {
      URI address = new URI(text);
      return text.length() <= MAX_TEXT_LENGTH && address.getHost() != null && address.getQuery() == null
          && address.getFragment() == null && address.getUserInfo() == null
          && ("https".equals(address.getScheme())
              || ("http".equals(address.getScheme()) && LOOPBACK_HOSTS.contains(address.getHost())));
    } catch (URISyntaxException wrong) {
      return false;
    }
  }

  private void checkTeam(String field, Team team) {
    each(field + ".members", team.getMembersList(), this::checkSubject);
    if (team.getQuota().getNanoCpus() < 0 || team.getQuota().getMemoryBytes() < 0 || team.getQuota().getTasks() < 0
        || team.getQuota().getStoreBytes() < 0 || team.getQuota().getAddresses() < 0) {
      add(field + ".quota", "must not be negative");
    }
    List<PortRange> ports = limited(field + ".ports", team.getPortsList());
    for (int i = 0; i < ports.size(); i++) {
      PortRange range = ports.get(i);
      if (range.getFirst() < 1 || range.getLast() > MAX_PORT || range.getLast() < range.getFirst()) {
        add(field + ".ports[" + i + "]", "must be ports from 1 to " + MAX_PORT + ", the lower one first");
      }
    }
    each(field + ".nodes", team.getNodesList(), (at, constraint) -> {
      try {
        KnownKeys.check(List.of(Constraint.parse(constraint)));
      } catch (InvalidConstraintException wrong) {
        add(at, "is not a valid constraint: " + wrong.getMessage());
      }
    });
    checkAllowances(field + ".allow", team.getAllow());
  }

  private void checkAllowances(String field, TeamAllowances allow) {
    each(field + ".mounts", allow.getMountsList(), (at, path) -> {
      if (!path.startsWith("/") || path.contains("{{") || (path + "/").matches(".*/\\.{1,2}/.*") || path.contains("//")) {
        add(at, "must be a path that begins with /, without . or .. or templates in it");
      }
      checkNoPattern(at, path);
    });
    each(field + ".networks", allow.getNetworksList(), this::checkNoPattern);
    each(field + ".secrets", allow.getSecretsList(), this::checkNoPattern);
    each(field + ".configs", allow.getConfigsList(), this::checkNoPattern);
    each(field + ".volumes", allow.getVolumesList(), this::checkNoPattern);
    each(field + ".sysctls", allow.getSysctlsList(), this::checkNoPattern);
    each(field + ".devices", allow.getDevicesList(), (_, _) -> {});
    each(field + ".capabilities", allow.getCapabilitiesList(), (at, capability) -> {
      if (!CAPABILITY.matcher(capability).matches()) {
        add(at, "must be a capability name, such as NET_ADMIN");
      }
    });
  }

  private void checkNoPattern(String field, String name) {
    if (name.contains("*")) {
      add(field, "is " + name + ", but patterns are not supported: list each one");
    }
  }

  private void checkName(String field, String name) {
    if (!isName(name)) {
      add(field, "must have up to 63 letters, digits, - _ or ., and begin with a letter or digit");
    }
  }

  private boolean checkText(String field, String text) {
    Optional<String> fault = text.isEmpty() ? Optional.of("must not be empty")
        : text.length() > MAX_TEXT_LENGTH ? Optional.of("may have " + MAX_TEXT_LENGTH + " characters at most")
        : INVISIBLE.matcher(text).find() ? Optional.of("has an invisible character or surrounding spaces: retype it")
        : Optional.empty();
    fault.ifPresent(why -> add(field, why));
    return fault.isEmpty();
  }

  private void each(String field, List<String> entries, BiConsumer<String, String> check) {
    List<String> checked = limited(field, entries);
    for (int i = 0; i < checked.size(); i++) {
      if (checkText(field + "[" + i + "]", checked.get(i))) {
        check.accept(field + "[" + i + "]", checked.get(i));
      }
    }
  }

  private <T> List<T> limited(String field, List<T> entries) {
    if (entries.size() > MAX_ENTRIES) {
      add(field, "has " + entries.size() + " entries, but the maximum is " + MAX_ENTRIES);
      return List.of();
    }
    return entries;
  }

  private void add(String field, String text) {
    errors.add(new Finding(field, text));
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
