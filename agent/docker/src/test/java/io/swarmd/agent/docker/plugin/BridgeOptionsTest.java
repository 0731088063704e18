package io.swarmd.agent.docker.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.network.BridgePolicy;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeOptionsTest {

  @ParameterizedTest
  @CsvSource({"enable_icc, false, true, ISOLATED", "enable_icc, false, false, NAT", "enable_icc, true, true, NAT",
      "enable_ip_masquerade, 0, true, CUSTOM", "enable_ip_masquerade, true, false, NAT", "gateway_mode_ipv4, nat, false, NAT",
      "gateway_mode_ipv4, nat-unprotected, false, CUSTOM", "gateway_mode_ipv6, routed, false, CUSTOM",
      "trusted_host_interfaces, eth1, true, CUSTOM"})
  void onlyBridgesWithDefaultNatAreRepeated(String option, String value, boolean isDefaultGateway, BridgePolicy expected) {
    assertThat(BridgeOptions.policy(Map.of("com.docker.network.bridge." + option, value), isDefaultGateway)).isEqualTo(expected);
  }
}
