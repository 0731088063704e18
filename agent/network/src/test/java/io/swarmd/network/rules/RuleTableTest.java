package io.swarmd.network.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RuleTableTest {

  private static final Chain ENTRY = Chain.at("type nat hook output priority -100", "ip daddr vmap @vip");

  private static RuleTable table(Map<String, String> services) {
    Map<String, Chain> chains = new HashMap<>(Map.of("entry", ENTRY));
    Map<String, String> addresses = new HashMap<>();
    services.forEach((address, rule) -> {
      String chain = "s_" + address.replace('.', '_');
      chains.put(chain, Chain.of(rule));
      addresses.put(address, chain);
    });
    return new RuleTable("ip", "t", Map.of("vip", new Dispatch("ipv4_addr", addresses)), chains);
  }

  @Test
  void aWholeTableReplacesTheOldOne() {
    assertThat(table(Map.of("10.0.0.2", "dnat to 10.0.0.5")).replacing()).isEqualTo("""
        table ip t
        delete table ip t
        table ip t {
          chain entry { type nat hook output priority -100; }
          chain s_10_0_0_2 { }
          map vip { type ipv4_addr : verdict; }
        }
        add rule ip t entry ip daddr vmap @vip
        add rule ip t s_10_0_0_2 dnat to 10.0.0.5
        add element ip t vip { 10.0.0.2 : goto s_10_0_0_2 }
        """);
  }

  @Test
  void writesOnlyDifferences() {
    RuleTable before = table(Map.of("10.0.0.2", "dnat to 10.0.0.5", "10.0.0.3", "return", "10.0.0.4", "return"));
    RuleTable after = table(Map.of("10.0.0.2", "dnat to 10.0.0.6", "10.0.0.3", "return", "10.0.0.9", "return"));

    assertThat(after.changeFrom(before)).isEqualTo("""
        table ip t {
          chain s_10_0_0_9 { }
        }
        flush chain ip t s_10_0_0_2
        add rule ip t s_10_0_0_2 dnat to 10.0.0.6
        add rule ip t s_10_0_0_9 return
        delete element ip t vip { 10.0.0.4 }
        add element ip t vip { 10.0.0.9 : goto s_10_0_0_9 }
        flush chain ip t s_10_0_0_4
        delete chain ip t s_10_0_0_4
        """);
    assertThat(after.changeFrom(after)).isEmpty();
  }
}
