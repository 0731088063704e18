package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UfwRulesTest {

  private static List<String> translate(String... rules) {
    return UfwRules.translate(Family.IPV4, Stream.of(rules).map(rule -> "-A ufw-user-input " + rule)
        .collect(Collectors.joining("\n", "-N ufw-user-input\n", "\n")));
  }

  @Test
  void rulesAfterTheLastDenialDoNotMatter() {
    assertThat(translate("-p tcp -m tcp --dport 22 -j ACCEPT")).isEmpty();
    assertThat(translate("-s 10.0.0.0/8 -j ACCEPT", "-i eth+ -j DROP", "-p udp -m udp --dport 53 -j ACCEPT"))
        .containsExactly("ip saddr 10.0.0.0/8 return", "iifname \"eth*\" drop");
  }

  @Test
  void eachPortOfAListGetsARule() {
    assertThat(translate("-p tcp -m multiport --dports 80,5000:5999 -m comment --comment \"\\'dapp_Web -s 1\\'\" -j REJECT "
        + "--reject-with tcp-reset")).containsExactly("meta l4proto tcp ct original proto-dst 80 reject with tcp reset",
        "meta l4proto tcp ct original proto-dst 5000-5999 reject with tcp reset");
  }

  @Test
  void aRateLimitAllows() {
    assertThat(translate("-p tcp -m tcp --dport 22 -m conntrack --ctstate NEW -m recent --set --name DEFAULT --rsource",
        "-p tcp -m tcp --dport 22 -m conntrack --ctstate NEW -m recent --update --seconds 30 --hitcount 6 -j ufw-user-limit",
        "-p tcp -m tcp --dport 22 -j ufw-user-limit-accept", "-p gre -j DROP", "-j ufw-user-logging-input", "-j DROP"))
        .containsExactly("meta l4proto tcp ct original proto-dst 22 return", "drop");
  }

  @Test
  void aFailureOfIptablesOpensNothing() {
    Map<String, String> chains = new HashMap<>(Map.of("ufw-user-input", "-A ufw-user-input -j DROP"));
    UfwDenials denials = new UfwDenials(command -> Optional.ofNullable(chains.get(command.getLast())));
    assertThat(denials.rules(Family.IPV4)).containsExactly("drop");

    chains.clear();
    assertThat(denials.refresh().join()).isFalse();
    chains.put("INPUT", "-P INPUT ACCEPT");
    assertThat(denials.refresh().join()).isTrue();
    assertThat(denials.rules(Family.IPV4)).isEmpty();
  }
}
