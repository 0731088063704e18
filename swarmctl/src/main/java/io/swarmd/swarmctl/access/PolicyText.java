package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamAllowances;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.resource.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a policy as {@link PolicyFile} reads it. Compose's writer would double dollar signs. Pure. */
final class PolicyText {

  private static final Pattern PLAIN = Pattern.compile("[A-Za-z/][A-Za-z0-9_./@=-]*");
  private static final Set<String> YAML_KEYWORDS = Set.of("null", "true", "false", "yes", "no", "on", "off", "y", "n");

  private final List<String> lines = new ArrayList<>();

  private PolicyText() {}

  static List<String> of(AccessPolicy policy) {
    PolicyText text = new PolicyText();
    text.lines.add("admins: " + list(policy.getAdminsList()));
    text.add("operators", policy.getOperatorsList());
    text.add("viewers", policy.getViewersList());
    if (policy.getTeamsCount() > 0) {
      text.lines.addAll(of(policy.getTeamsList()));
    }
    if (policy.hasOidc()) {
      text.add(policy.getOidc());
    }
    if (policy.getTokensCount() > 0) {
      text.lines.add("tokens:");
      policy.getTokensList().forEach(token -> text.lines.add(line(token)));
    }
    return text.lines;
  }

  static List<String> of(List<Team> teams) {
    PolicyText text = new PolicyText();
    text.lines.add("teams:");
    teams.forEach(text::add);
    return text.lines;
  }

  static String line(AccessToken token) {
    return "  " + quoted(token.getName()) + ": " + PolicyFile.DIGEST_PREFIX + token.getSha256();
  }

  private void add(Team team) {
    lines.add("  " + quoted(team.getName()) + ":");
    add("    members", team.getMembersList());
    lines.add("    stacks: " + list(team.getStacksList()));
    add(team.getQuota());
    if (team.getPortsCount() > 0) {
      lines.add(team.getPortsList().stream()
          .map(range -> range.getFirst() + (range.getFirst() == range.getLast() ? "" : "-" + range.getLast()))
          .collect(Collectors.joining(", ", "    ports: [", "]")));
    }
    add("    hosts", team.getHostsList());
    add("    nodes", team.getNodesList());
    if (!team.getAllow().equals(TeamAllowances.getDefaultInstance())) {
      lines.add("    allow:");
      team.getAllow().getAllFields().forEach((kind, names) ->
          add("      " + kind.getName(), ((List<?>) names).stream().map(String::valueOf).toList()));
    }
  }

  private void add(TeamQuota quota) {
    List<String> limits = new ArrayList<>();
    if (quota.getNanoCpus() > 0) {
      limits.add("cpus: " + Amounts.cpus(quota.getNanoCpus()));
    }
    if (quota.getMemoryBytes() > 0) {
      limits.add("memory: " + Amounts.compactBytes(quota.getMemoryBytes()).toUpperCase(Locale.ROOT));
    }
    if (quota.getTasks() > 0) {
      limits.add("tasks: " + quota.getTasks());
    }
    if (quota.getStoreBytes() > 0) {
      limits.add("store: " + Amounts.compactBytes(quota.getStoreBytes()).toUpperCase(Locale.ROOT));
    }
    if (quota.getAddresses() > 0) {
      limits.add("addresses: " + quota.getAddresses());
    }
    if (!limits.isEmpty()) {
      lines.add("    quota: {" + String.join(", ", limits) + "}");
    }
  }

  private void add(OidcProvider provider) {
    lines.add("oidc:");
    add("  issuer", provider.getIssuer());
    add("  client_id", provider.getClientId());
    add("  client_secret", provider.getClientSecret());
    add("  device_authorization_endpoint", provider.getDeviceAuthorizationEndpoint());
    if (provider.getTrustEmail()) {
      lines.add("  trust_email: true");
    }
    add("  name_claim", provider.getNameClaim());
    add("  groups_claim", provider.getGroupsClaim());
    add("  scopes", provider.getScopesList());
    if (!provider.getCaCertificates().isEmpty()) {
      lines.add("  ca_certificates: |");
      provider.getCaCertificates().strip().lines().forEach(line -> lines.add("    " + line));
    }
  }

  private void add(String key, String value) {
    if (!value.isEmpty()) {
      lines.add(key + ": " + quoted(value));
    }
  }

  private void add(String key, List<String> values) {
    if (!values.isEmpty()) {
      lines.add(key + ": " + list(values));
    }
  }

  private static String list(List<String> values) {
    return values.stream().map(PolicyText::quoted).collect(Collectors.joining(", ", "[", "]"));
  }

  /** Managers store no control characters. */
  private static String quoted(String text) {
    return PLAIN.matcher(text).matches() && !YAML_KEYWORDS.contains(text.toLowerCase(Locale.ROOT)) ? text
        : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
