package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamAllowances;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.compose.file.TextFile;
import io.swarmd.compose.problem.Attribute;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Place;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.problem.Report;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Scalar;
import io.swarmd.compose.yaml.YamlReader;
import io.swarmd.model.access.PolicyRules;
import io.swarmd.model.text.ClosestWord;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.text.Sizes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the YAML file of a policy (docs/reference/teams/policy.md, 1.3). */
final class PolicyFile {

  static final String DIGEST_PREFIX = "sha256:";

  private static final List<String> TOP_LEVEL_KEYS = List.of("admins", "operators", "viewers", "teams", "oidc", "tokens");
  private static final List<String> TEAM_KEYS = List.of("members", "stacks", "quota", "ports", "hosts", "nodes", "allow");
  private static final List<String> QUOTA_KEYS = List.of("cpus", "memory", "tasks", "store", "addresses");
  private static final List<String> ALLOW_KEYS =
      List.of("mounts", "networks", "secrets", "configs", "volumes", "capabilities", "sysctls", "devices");
  private static final List<String> OIDC_KEYS =
      List.of("issuer", "client_id", "name_claim", "groups_claim", "scopes", "ca_certificates", "client_secret",
          "device_authorization_endpoint", "trust_email");

  private static final Pattern PORTS = Pattern.compile("([0-9]{1,9})(?: ?[-\u2013] ?([0-9]{1,9}))?");
  private static final Pattern BARE_STAR = Pattern.compile("[\\[,:-]\\s*\\*\\s*([],#]|$)");
  private static final Pattern CURLY_QUOTE = Pattern.compile("^[\u2018\u201c\u201e]");

  /** A smaller value means a forgotten unit. */
  private static final long MIN_MEMORY = 1 << 20;

  private final Report report = new Report();

  /** The position of each field, for errors from {@link PolicyRules}. */
  private final Map<String, Place> places = new HashMap<>();
  private final Set<String> wrong = new HashSet<>();

  private PolicyFile() {}

  /**
   * @param file the file name for messages
   * @throws CommandException with a line for each error
   */
  static AccessPolicy read(byte[] content, String file) {
    try {
      return new PolicyFile().parse(TextFile.decode(content, file), file);
    } catch (ComposeException mistakes) {
      throw new CommandException(mistakes.getMessage());
    }
  }

  private AccessPolicy parse(String text, String file) {
    Attribute root = Attribute.root(report);
    List<Value> documents = documents(text, file, root).stream().filter(document -> !isNull(document)).toList();
    if (documents.size() != 1) {
      throw new ComposeException(documents.isEmpty()
          ? new Problem(new Place(file, 0), "", "this file is empty: to have no policy, run 'swarmctl access off'")
          : new Problem(documents.get(1).place(), "", "a second document begins here: a policy is one, so remove the ---"));
    }
    AccessPolicy policy = policy(new Field(documents.getFirst(), root));
    PolicyRules.errors(policy).stream().filter(fault -> !wrong.contains(fault.field())).forEach(fault ->
        report.error(new Problem(places.getOrDefault(fault.field(), new Place(file, 0)), fault.field(), fault.text())));
    report.check();
    return policy;
  }

  private static List<Value> documents(String text, String file, Attribute root) {
    try {
      return YamlReader.read(text, file, root);
    } catch (ComposeException invalidYaml) {
      Place place = invalidYaml.problems().getFirst().place();
      boolean star = text.lines().skip(Math.max(0, place.line() - 1)).limit(1).anyMatch(line -> BARE_STAR.matcher(line).find());
      throw star ? new ComposeException(new Problem(place, "", "YAML treats * as an alias: write \"*\" in quotes")) : invalidYaml;
    }
  }

  private AccessPolicy policy(Field file) {
    file.allowOnly(TOP_LEVEL_KEYS);
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAllAdmins(file.get("admins").texts())
        .addAllOperators(file.get("operators").texts()).addAllViewers(file.get("viewers").texts());
    file.get("teams").forEach(team -> policy.addTeams(team(team)));
    file.get("tokens").forEach(token -> policy.addTokensBuilder().setName(token.at.name())
        .setSha256(token.text().startsWith(DIGEST_PREFIX)
            ? token.text().substring(DIGEST_PREFIX.length()).toLowerCase(Locale.ROOT) : ""));
    Field oidc = file.get("oidc").allowOnly(OIDC_KEYS);
    if (!isNull(oidc.value)) {
      policy.setOidc(OidcProvider.newBuilder().setIssuer(oidc.get("issuer").text()).setClientId(oidc.get("client_id").text())
          .setNameClaim(oidc.get("name_claim").text()).setGroupsClaim(oidc.get("groups_claim").text())
          .addAllScopes(oidc.get("scopes").texts()).setCaCertificates(oidc.get("ca_certificates").text())
          .setClientSecret(oidc.get("client_secret").text()).setTrustEmail(oidc.get("trust_email").flag())
          .setDeviceAuthorizationEndpoint(oidc.get("device_authorization_endpoint").text()));
    }
    return policy.build();
  }

  private static long size(Field field) {
    return field.amount(text -> Sizes.parseBytes(text).filter(bytes -> bytes >= MIN_MEMORY),
        "a size of 1m or more, such as 512m or 16G");
  }

  private static long count(Field field) {
    return field.amount(text -> Optional.of(text).filter(digits -> digits.matches("[0-9]{1,9}")).map(Long::valueOf),
        "a whole number above 0");
  }

  private Team team(Field field) {
    field.allowOnly(TEAM_KEYS);
    Team.Builder team = Team.newBuilder().setName(field.at.name()).addAllMembers(field.get("members").texts())
        .addAllStacks(field.get("stacks").texts()).addAllNodes(field.limit("nodes").texts())
        .addAllHosts(field.get("hosts").texts());
    for (Field item : field.get("ports").items()) {
      Matcher range = PORTS.matcher(item.written());
      if (range.matches()) {
        team.addPortsBuilder().setFirst(Integer.parseInt(range.group(1)))
            .setLast(Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)));
      } else {
        item.error("must be a port or a range, such as 8000-8099; list several as [443, 8000-8099]");
        team.addPortsBuilder();
      }
    }
    Field quota = field.limit("quota").allowOnly(QUOTA_KEYS);
    TeamQuota limits = TeamQuota.newBuilder()
        .setNanoCpus(quota.limit("cpus").amount(PolicyFile::cpus, "a number above 0, such as 8 or 0.5"))
        .setMemoryBytes(size(quota.limit("memory"))).setTasks(count(quota.limit("tasks")))
        .setStoreBytes(size(quota.limit("store"))).setAddresses(count(quota.limit("addresses"))).build();
    if (!limits.equals(TeamQuota.getDefaultInstance())) {
      team.setQuota(limits);
    }
    Field allow = field.get("allow").allowOnly(ALLOW_KEYS);
    for (String kind : ALLOW_KEYS) {
      allow.get(kind).texts().forEach(name ->
          team.getAllowBuilder().addRepeatedField(TeamAllowances.getDescriptor().findFieldByName(kind), name));
    }
    return team.build();
  }

  private static Optional<Long> cpus(String text) {
    try {
      return Optional.of(Sizes.parseCpus(text));
    } catch (IllegalArgumentException noNumber) {
      return Optional.empty();
    }
  }

  private static boolean isNull(Value value) {
    return value instanceof Scalar scalar && scalar.content() == null;
  }

  /** A value and its name. A missing one has the position of its enclosing map. */
  private final class Field {

    final Value value;
    final Attribute at;

    Field(Value value, Attribute at) {
      this.value = value;
      this.at = at;
      places.put(at.toString(), value.place());
    }

    void error(String text) {
      if (wrong.add(at.toString())) {
        at.error(value.place(), text);
      }
    }

    Field get(String name) {
      Value inner = value instanceof Fields fields ? fields.get(name) : null;
      return new Field(inner == null ? new Scalar(null, value.place()) : inner, at.child(name));
    }

    void forEach(Consumer<Field> action) {
      if (value instanceof Fields fields) {
        fields.fields().keySet().forEach(name -> action.accept(get(name)));
      } else if (!isNull(value)) {
        error((at.name().isEmpty() ? "this file " : "") + "must be a map, with lines such as NAME: VALUE");
      }
    }

    /** For a limit. Its name without a value is likely an unfinished edit, and would lift the limit. */
    Field limit(String name) {
      Field limit = get(name);
      if (value instanceof Fields fields && fields.fields().containsKey(name) && isNull(limit.value)) {
        limit.error("has no value: add one, or remove it for no limit");
      }
      return limit;
    }

    /** Names that begin with {@code x-} are the user's own, for anchors. */
    Field allowOnly(List<String> known) {
      forEach(inner -> {
        String name = inner.at.name();
        if (!known.contains(name) && !name.startsWith("x-")) {
          inner.error("is not known: " + hint(name, known));
        }
      });
      return this;
    }

    private static String hint(String name, List<String> known) {
      return TOP_LEVEL_KEYS.contains(name) ? "it belongs to the top level, so do not indent it"
          : TEAM_KEYS.contains(name) ? "it belongs right below a team, so check how far it is indented"
          : QUOTA_KEYS.contains(name) ? "it belongs below a team's quota"
          : ALLOW_KEYS.contains(name) ? "it belongs below a team's allow"
          : ClosestWord.to(name, known).map(word -> "did you mean " + word + "?")
              .orElse("write one of " + String.join(", ", known));
    }

    /** A single value counts as a list of one. */
    List<Field> items() {
      List<Value> values = value instanceof Items list ? list.items() : isNull(value) ? List.of() : List.of(value);
      List<Field> items = new ArrayList<>();
      values.forEach(item -> items.add(new Field(item, at.item(items.size()))));
      return items;
    }

    List<String> texts() {
      if (written().contains(",")) {
        error("has a comma: write a list in brackets, as [a, b]");
      }
      return items().stream().map(Field::text).toList();
    }

    /** Numbers are rejected, as YAML would read 007 as 7. */
    String text() {
      if (value instanceof Scalar(String text, Place _)) {
        if (CURLY_QUOTE.matcher(text).find()) {
          error("contains curly quotes: use \" instead");
        }
        return text;
      }
      if (!isNull(value)) {
        error(value instanceof Scalar ? "must be a string: write it in quotes"
            : "must be a string: write it in quotes, and without a space after a colon, as \"ou:shop\"");
      }
      return "";
    }

    boolean flag() {
      if (!isNull(value) && !written().matches("true|false")) {
        error("must be true or false");
      }
      return written().equals("true");
    }

    /** A number or a text; empty for anything else. */
    String written() {
      return value instanceof Scalar scalar && scalar.content() != null ? Value.text(scalar.content()) : "";
    }

    /** 0 if missing. An explicit 0 is rejected, as it could mean none or unlimited. */
    long amount(Function<String, Optional<Long>> parse, String form) {
      Optional<Long> amount = parse.apply(written()).filter(number -> number > 0);
      if (amount.isEmpty() && !isNull(value)) {
        error("must be " + form + "; leave it out for the default");
      }
      return amount.orElse(0L);
    }
  }
}
