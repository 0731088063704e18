package io.swarmd.swarmd.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks whether ufw, firewalld and nftables allow the traffic between nodes. */
final class Firewalls {

  private static final String SUBJECT = "firewall";
  private static final String PUBLISHED = "; published ports need no rule";
  private static final Pattern UFW_RULE = Pattern.compile("(.+?)(?: on \\S+)? +(ALLOW|LIMIT|DENY|REJECT) IN +(.*)");
  private static final Pattern UFW_PORTS = Pattern.compile("(?:.* )?([0-9,:]+)(?:/(tcp|udp))?(?: \\(.*\\))?");
  private static final Pattern TABLE = Pattern.compile("table (\\S+ \\S+) \\{");
  private static final Pattern DROPPING = Pattern.compile("type filter hook (input|forward) .*policy drop;");
  /** The iptables tables, which ufw and Docker use, and tables that are checked separately or accept swarmd's rules. */
  private static final Pattern KNOWN_TABLE = Pattern.compile("ip6? filter|inet firewalld|ip6? docker-bridges");

  private final Function<List<String>, Optional<String>> commandRunner;

  /** @param commandRunner runs a command, and returns its output if it succeeds */
  Firewalls(Function<List<String>, Optional<String>> commandRunner) {
    this.commandRunner = commandRunner;
  }

  /** @param ports the local ports that other nodes must reach */
  List<Finding> check(List<Port> ports) {
    List<Finding> found = Stream.of(ufw(ports), firewalld(ports), customRules(ports)).flatMap(List::stream).toList();
    return found.isEmpty() ? List.of(Finding.ok(SUBJECT, "none found")) : found;
  }

  private Optional<String> run(String... command) {
    return commandRunner.apply(List.of(command));
  }

  private List<Finding> ufw(List<Port> ports) {
    String status = run("ufw", "status", "verbose").orElse("");
    if (!status.contains("Status: active")) {
      return List.of();
    }
    List<Finding> closed = ports.stream().filter(port -> !ufwAllows(status, port))
        .map(port -> closed("ufw", port, "ufw allow from SUBNET to any port " + port.number() + " proto " + port.protocol()))
        .toList();
    return closed.isEmpty() ? List.of(Finding.ok(SUBJECT, "ufw allows the ports of swarmd" + PUBLISHED)) : closed;
  }

  /** The first rule for the port decides. A rule that denies only some sources does not close it. */
  private static boolean ufwAllows(String status, Port port) {
    return status.lines().map(UFW_RULE::matcher).filter(Matcher::matches)
        .filter(rule -> covers(rule.group(1).replace(" (v6)", "").strip(), port))
        .filter(rule -> isAllowing(rule) || rule.group(3).startsWith("Anywhere")).findFirst()
        .map(Firewalls::isAllowing).orElseGet(() -> status.contains("allow (incoming)"));
  }

  private static boolean isAllowing(Matcher rule) {
    return rule.group(2).equals("ALLOW") || rule.group(2).equals("LIMIT");
  }

  private static boolean covers(String target, Port port) {
    Matcher ports = UFW_PORTS.matcher(target);
    if (!ports.matches() || ports.group(1).contains("::")) {
      // "Anywhere" or an address: all ports, of one protocol or both.
      return !target.endsWith(port.tcp() ? "/udp" : "/tcp");
    }
    return (ports.group(2) == null || ports.group(2).equals(port.protocol()))
        && Stream.of(ports.group(1).split(",")).map(range -> range.split(":")).anyMatch(range ->
            Integer.parseInt(range[0]) <= port.number() && port.number() <= Integer.parseInt(range[range.length - 1]));
  }

  private List<Finding> firewalld(List<Port> ports) {
    Optional<String> zones = run("firewall-cmd", "--list-all-zones");
    if (zones.isEmpty()) {
      return List.of();
    }
    List<String> active = Stream.of(zones.get().split("\n\n")).map(String::strip)
        .filter(zone -> zone.matches("(?s)\\S+ \\([^)]*(active|default).*")).toList();
    // The zones of task bridges accept everything, but other nodes' traffic does not use them.
    List<String> outer = active.stream().filter(zone -> !zone.matches("(?s)(docker|swarmd) .*")).toList();
    List<Finding> found = new ArrayList<>(ports.stream().filter(port -> outer.stream().noneMatch(zone -> zoneAllows(zone, port)))
        .map(port -> closed("firewalld", port, "firewall-cmd --permanent --add-rich-rule='rule family=ipv4 source address=SUBNET "
            + "port port=" + port.number() + " protocol=" + port.protocol() + " accept' && firewall-cmd --reload"))
        .toList());
    if (active.stream().noneMatch(zone -> zone.contains("target: ACCEPT") && zone.contains("swarmd-gw"))) {
      found.add(Finding.warn(SUBJECT, "firewalld has no zone for the bridge swarmd-gw: process tasks may have no outbound access",
          "firewall-cmd --permanent --zone=trusted --add-interface=swarmd-gw --add-interface=swarmd-ingress && "
              + "firewall-cmd --reload"));
    }
    return found.isEmpty() ? List.of(Finding.ok(SUBJECT, "firewalld allows the ports of swarmd" + PUBLISHED)) : found;
  }

  private static boolean zoneAllows(String zone, Port port) {
    boolean hasTraffic = zone.matches("(?s).*(interfaces|sources): \\S.*") || zone.matches("(?s)\\S+ \\([^)]*default.*");
    boolean inRange = Pattern.compile("(\\d+)(?:-(\\d+))?(?:/|\" protocol=\")" + port.protocol()).matcher(zone).results()
        .anyMatch(range -> Integer.parseInt(range.group(1)) <= port.number()
            && port.number() <= Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)));
    boolean byService = zone.contains("docker-swarm") && List.of("2377/tcp", "4789/udp").contains(port.toString());
    return hasTraffic && (zone.contains("target: ACCEPT") || inRange || byService);
  }

  /** A packet that any table drops is lost, so swarmd cannot override such rules. */
  private List<Finding> customRules(List<Port> ports) {
    List<Finding> found = new ArrayList<>();
    for (String table : run("nft", "--stateless", "--terse", "list", "ruleset").orElse("").split("(?m)^(?=table )")) {
      Matcher name = TABLE.matcher(table);
      if (!name.lookingAt() || KNOWN_TABLE.matcher(name.group(1)).matches()) {
        continue;
      }
      List<String> hooks = DROPPING.matcher(table).results().map(hook -> hook.group(1)).toList();
      if (hooks.contains("forward") && !table.contains("swarmd-")) {
        found.add(Finding.fail(SUBJECT, "the nftables table " + name.group(1) + " drops forwarded packets: published ports and "
            + "outbound traffic of tasks do not work",
            "add to its forward chain: iifname \"swarmd-*\" accept; ct status dnat accept; "
            + "ct state established,related accept"));
      }
      ports.stream().filter(port -> hooks.contains("input") && !table.matches("(?s).*\\b" + port.number() + "\\b.*"))
          .forEach(port -> found.add(Finding.warn(SUBJECT, "the nftables table " + name.group(1) + " has no rule for port " + port
              + ", needed for " + port.purpose(), "add to its input chain: ip saddr SUBNET " + port.protocol() + " dport "
              + port.number() + " accept")));
    }
    return found;
  }

  private static Finding closed(String firewall, Port port, String fix) {
    return port.unusable(SUBJECT, firewall + " blocks", "with the SUBNET of your nodes: " + fix);
  }
}
