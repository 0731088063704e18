package io.swarmd.network.mesh;

import io.swarmd.model.address.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates ufw's rules for incoming traffic into rules for published ports (docs/reference/ports-and-files.md, "Firewalls").
 * ufw never sees that traffic, because it is forwarded to tasks. Its default policy does not apply, as with Docker. Pure.
 */
final class UfwRules {

  private static final String ALLOW = "return";
  private static final Pattern COMMENT = Pattern.compile(" -m comment --comment (\"(\\\\.|[^\"\\\\])*\"|\\S+)");
  private static final Pattern OPTION = Pattern.compile(" (--?[a-z-]+) ([^ -]\\S*)");
  private static final Pattern PORTS = Pattern.compile("[0-9]+(:[0-9]+)?(,[0-9]+(:[0-9]+)?)*");
  private static final Pattern INTERFACE = Pattern.compile("[\\w.:@=,-]{1,15}\\+?");

  private UfwRules() {}

  /**
   * Returns the rules of a chain that returns for connections that are not denied. It is empty without denials.
   *
   * @param listed the chain of the user's rules, as {@code iptables -S} prints it
   */
  static List<String> translate(Family family, String listed) {
    List<String> rules = listed.lines().filter(line -> line.startsWith("-A ")).flatMap(line -> translate(family, options(line)))
        .collect(Collectors.toCollection(ArrayList::new));
    while (!rules.isEmpty() && rules.getLast().endsWith(ALLOW)) {
      rules.removeLast();
    }
    return List.copyOf(rules);
  }

  private static Map<String, String> options(String line) {
    return OPTION.matcher(COMMENT.matcher(line).replaceAll("")).results()
        .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2), (first, _) -> first));
  }

  /** Connections are translated by then, so the address and port that the client has called come from connection tracking. */
  private static Stream<String> translate(Family family, Map<String, String> options) {
    String protocol = options.getOrDefault("-p", "");
    Optional<String> verdict = verdict(options.getOrDefault("-j", ""), protocol);
    if (verdict.isEmpty() || !List.of("", "tcp", "udp").contains(protocol) || !isValid(options)) {
      return Stream.empty();
    }
    String match = match(options, "-i", "iifname \"%s\" ").replace('+', '*') + match(options, "-s", family.table() + " saddr %s ")
        + match(options, "-d", "ct original " + family.table() + " daddr %s ") + match(options, "-p", "meta l4proto %s ");
    // One rule for each, because nft 1.0 cannot list a set of the ports of connection tracking.
    return ports(options, "--sport", protocol + " sport ").flatMap(source ->
        ports(options, "--dport", "ct original proto-dst ").map(called -> match + source + called + verdict.get()));
  }

  /** One rule that nft rejects would keep all published ports from being written. */
  private static boolean isValid(Map<String, String> options) {
    return INTERFACE.matcher(options.getOrDefault("-i", "any")).matches()
        && Stream.of("-s", "-d").filter(options::containsKey).allMatch(name -> Subnet.parse(options.get(name)).isPresent())
        && Stream.of("--sport", "--sports", "--dport", "--dports").filter(options::containsKey)
            .allMatch(name -> options.containsKey("-p") && PORTS.matcher(options.get(name)).matches());
  }

  /** Empty for rules that only log or count. A rule of "ufw limit" counts as one that allows. */
  private static Optional<String> verdict(String target, String protocol) {
    return switch (target) {
      case "DROP" -> Optional.of("drop");
      case "REJECT" -> Optional.of(protocol.equals("tcp") ? "reject with tcp reset" : "reject");
      case "ACCEPT", "ufw-user-limit-accept", "ufw6-user-limit-accept" -> Optional.of(ALLOW);
      default -> Optional.empty();
    };
  }

  private static String match(Map<String, String> options, String name, String format) {
    return options.containsKey(name) ? format.formatted(options.get(name)) : "";
  }

  /** Returns a match for each port or range of an option, or one that matches everything without the option. */
  private static Stream<String> ports(Map<String, String> options, String name, String expression) {
    String list = options.getOrDefault(name, options.get(name + "s"));
    return list == null ? Stream.of("") : Stream.of(list.split(",", -1)).map(ports -> expression + ports.replace(':', '-') + " ");
  }
}
