package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ForwardChainTest {

  private static final Set<String> BRIDGES = Set.of("swarmd-gw", "docker_gwbridge");

  /** By program and chain. */
  private final Map<String, List<String>> chains = new HashMap<>();
  private final ForwardChain rules = new ForwardChain(this::iptables);
  private boolean refusing;
  private CompletableFuture<Void> unlocked = CompletableFuture.completedFuture(null);

  private Optional<String> iptables(List<String> command) {
    unlocked.join();
    List<String> chain = chains.get(command.getFirst() + " " + command.get(3));
    String rule = "-A " + String.join(" ", command.subList(3, command.size()));
    return Optional.ofNullable(chain).filter(_ -> switch (command.get(2)) {
      case "-I" -> !refusing && chain.add(rule);
      case "-D" -> chain.remove(rule);
      default -> true;
    }).map(lines -> String.join("\n", lines));
  }

  private List<String> chain(String name, String first) {
    chains.put(name, new ArrayList<>(List.of(first)));
    return chains.get(name);
  }

  @Test
  void rulesGoToDockersChainOrElseToAForwardChainThatDrops() {
    List<String> docker = chain("iptables DOCKER-USER", "-N DOCKER-USER");
    List<String> forward = chain("iptables FORWARD", "-P FORWARD DROP");
    List<String> forward6 = chain("ip6tables FORWARD", "-P FORWARD DROP");

    rules.allow(BRIDGES);
    assertThat(rules.repair().join()).isFalse();
    docker.removeLast();
    assertThat(rules.repair().join()).isTrue();
    assertThat(docker).hasSize(7).contains("-A DOCKER-USER -o docker_gwbridge -m conntrack --ctstate DNAT -j ACCEPT");
    assertThat(forward).hasSize(1);
    assertThat(forward6).hasSize(7).contains("-A FORWARD -i swarmd-gw -j ACCEPT");

    new ForwardChain(this::iptables).erase();
    assertThat(List.of(docker, forward6)).allMatch(lines -> lines.size() == 1);
  }

  @Test
  void aChainThatDropsNothingIsLeftAlone() {
    List<String> forward = chain("iptables FORWARD", "-P FORWARD ACCEPT");
    rules.allow(BRIDGES);
    assertThat(forward).hasSize(1);
  }

  @Test
  void reportsProblemUntilRuleIsAccepted() {
    chain("iptables FORWARD", "-P FORWARD DROP");
    refusing = true;
    rules.allow(BRIDGES);
    assertThat(rules.problem()).isEqualTo("\"iptables -w -I FORWARD -i swarmd-ingress -j ACCEPT\" fails");
    refusing = false;
    rules.repair().join();
    assertThat(rules.problem()).isEmpty();
  }

  @Test
  void repairDoesNotBlockOnIptablesLock() {
    List<String> forward = chain("iptables FORWARD", "-P FORWARD DROP");
    rules.allow(BRIDGES);
    forward.removeLast();
    unlocked = new CompletableFuture<>();

    CompletableFuture<Boolean> repaired = rules.repair();
    rules.allow(BRIDGES);
    assertThat(repaired).isNotDone();

    unlocked.complete(null);
    assertThat(repaired.join()).isTrue();
  }

  @Test
  void repairDoesNotRestoreErasedRules() {
    List<String> forward = chain("iptables FORWARD", "-P FORWARD DROP");
    rules.allow(BRIDGES);
    rules.erase();
    assertThat(rules.repair().join()).isFalse();
    assertThat(forward).hasSize(1);
  }

  @Test
  void noticesThatDockersRulesAreDeletedUntilTheyReturn() {
    chain("iptables FORWARD", "-P FORWARD ACCEPT");
    assertThat(engineRules()).isEqualTo(EngineRules.NEVER_SEEN);
    chain("iptables DOCKER-USER", "-N DOCKER-USER");
    assertThat(engineRules()).isEqualTo(EngineRules.PRESENT);
    chains.clear();
    assertThat(engineRules()).as("iptables fails").isEqualTo(EngineRules.PRESENT);
    chain("iptables FORWARD", "-P FORWARD ACCEPT");
    assertThat(engineRules()).isEqualTo(EngineRules.DELETED);
    assertThat(EngineRules.faults(List.of(engineRules(), EngineRules.NEVER_SEEN))).hasSize(1);
    assertThat(EngineRules.faults(List.of(engineRules(), EngineRules.PRESENT))).as("another backend").isEmpty();
    chain("iptables DOCKER-USER", "-N DOCKER-USER");
    assertThat(engineRules()).isEqualTo(EngineRules.PRESENT);
  }

  private EngineRules engineRules() {
    rules.repair().join();
    return rules.engineRules();
  }
}
