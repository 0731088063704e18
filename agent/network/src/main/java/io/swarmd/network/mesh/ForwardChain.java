package io.swarmd.network.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the traffic of published ports and of processes pass Docker Engine and ufw. Both drop forwarded packets unless a rule in
 * their own table accepts them, and both manage that table with iptables, so iptables must write the rules. Docker provides the
 * chain DOCKER-USER for them; without it they go to the top of FORWARD.
 */
final class ForwardChain {

  private static final Logger log = LoggerFactory.getLogger(ForwardChain.class);
  private static final List<String> PROGRAMS = List.of("iptables", "ip6tables");
  private static final String DOCKER = "DOCKER-USER";
  private static final String FORWARD = "FORWARD";
  private static final String DOCKER_GATEWAY = "docker_gwbridge";

  private final Function<List<String>, Optional<String>> commandRunner;
  private final AtomicBoolean repairPending = new AtomicBoolean();
  private volatile String problem = "";
  private volatile EngineRules engineRules = EngineRules.NEVER_SEEN;
  /** The bridges that need rules now. Empty once the rules are erased. */
  private volatile Optional<Set<String>> wanted = Optional.of(Set.of());
  /** All bridges that have had rules. */
  private Set<String> gateways = Set.of();

  /** @param commandRunner runs a command, and returns its output if it succeeds */
  ForwardChain(Function<List<String>, Optional<String>> commandRunner) {
    this.commandRunner = commandRunner;
  }

  /** Adds the rules for these bridges, unless they are the same as before. Does nothing where nothing is dropped. */
  void allow(Set<String> bridges) {
    if (!wanted.equals(Optional.of(bridges))) {
      wanted = Optional.of(bridges);
      addMissing();
    }
  }

  /**
   * Adds the rules that are missing in the background, because iptables may wait for its lock. Completes with whether there were
   * any, or with false if an earlier call has not begun yet and will find them.
   */
  CompletableFuture<Boolean> repair() {
    return repairPending.getAndSet(true) ? CompletableFuture.completedFuture(false)
        : CompletableFuture.supplyAsync(this::addMissing, Thread::startVirtualThread);
  }

  private synchronized boolean addMissing() {
    repairPending.set(false);
    return wanted.filter(this::addMissing).isPresent();
  }

  private boolean addMissing(Set<String> bridges) {
    gateways = Set.copyOf(Stream.concat(gateways.stream(), bridges.stream()).toList());
    List<String> refused = new ArrayList<>();
    boolean added = false;
    for (String program : PROGRAMS) {
      Optional<List<String>> ofDocker = list(program, DOCKER);
      String chain = ofDocker.isPresent() ? DOCKER : FORWARD;
      Optional<List<String>> found = ofDocker.or(() -> list(program, FORWARD));
      Optional<List<String>> listed = ofDocker.or(() -> found.filter(ForwardChain::drops));
      // A failure of iptables itself says nothing about the rules.
      if (program.equals(PROGRAMS.getFirst()) && found.isPresent()) {
        engineRules = engineRules.after(ofDocker.isPresent());
      }
      for (String rule : listed.map(lines -> missing(lines, chain, bridges)).orElse(List.of())) {
        if (iptables(program, "-I", chain, rule).isPresent()) {
          added = true;
        } else {
          refused.add("\"" + String.join(" ", program, "-w", "-I", chain, rule) + "\" fails");
        }
      }
    }
    String first = refused.stream().findFirst().orElse("");
    if (!first.isEmpty() && !first.equals(problem)) {
      log.warn("published ports may be unreachable on this node: {}", first);
    }
    problem = first;
    return added;
  }

  private static boolean drops(List<String> lines) {
    return lines.stream().anyMatch(line -> line.matches("-P FORWARD DROP|-A FORWARD -j (DROP|REJECT).*"));
  }

  private static List<String> missing(List<String> lines, String chain, Set<String> bridges) {
    return rules(bridges).stream().filter(rule -> !lines.contains("-A " + chain + " " + rule)).toList();
  }

  /** Returns the command that failed, which means that traffic to published ports is dropped, or an empty string. */
  String problem() {
    return problem;
  }

  EngineRules engineRules() {
    return engineRules;
  }

  /** Deletes the rules, also those of an earlier daemon. */
  synchronized void erase() {
    wanted = Optional.empty();
    List<String> ours =
        rules(Set.copyOf(Stream.concat(gateways.stream(), Stream.of(GatewayBridge.LINK, DOCKER_GATEWAY)).toList()));
    for (String program : PROGRAMS) {
      for (String chain : List.of(DOCKER, FORWARD)) {
        List<String> lines = list(program, chain).orElse(List.of());
        ours.stream().filter(rule -> lines.contains("-A " + chain + " " + rule))
            .forEach(rule -> iptables(program, "-D", chain, rule));
      }
    }
  }

  /** As {@code iptables -S} prints them. */
  private static List<String> rules(Set<String> bridges) {
    return Stream.concat(
        Stream.of("-i " + Mesh.INGRESS_LINK, "-o " + Mesh.INGRESS_LINK, "-i " + GatewayBridge.LINK,
            "-o " + GatewayBridge.LINK + " -m conntrack --ctstate RELATED,ESTABLISHED"),
        bridges.stream().sorted().map(bridge -> "-o " + bridge + " -m conntrack --ctstate DNAT"))
        .map(match -> match + " -j ACCEPT").toList();
  }

  private Optional<List<String>> list(String program, String chain) {
    return commandRunner.apply(List.of(program, "-w", "-S", chain)).map(text -> text.lines().toList());
  }

  private Optional<String> iptables(String program, String verb, String chain, String rule) {
    return commandRunner.apply(Stream.concat(Stream.of(program, "-w", verb, chain), Stream.of(rule.split(" "))).toList());
  }
}
