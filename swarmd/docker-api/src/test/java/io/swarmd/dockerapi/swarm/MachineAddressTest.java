package io.swarmd.dockerapi.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.swarm.MachineAddress.Nic;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineAddressTest {

  private static Nic nic(String text) {
    List<String> words = List.of(text.split(" "));
    return new Nic(words.get(0), words.get(0).startsWith("eth"), words.stream().skip(1).map(InetAddress::ofLiteral).toList());
  }

  private static String only(String machine) {
    try {
      return MachineAddress.singleAddress(Arrays.stream(machine.split(", ")).map(MachineAddressTest::nic).toList())
          .map(InetAddress::getHostAddress).orElse("none");
    } catch (Failure refused) {
      return refused.status() + " " + refused.getMessage()
          .replace("could not choose an IP address to advertise since this system has multiple addresses on ", "");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "eth0 192.0.2.2 | 192.0.2.2",
      "eth0 192.0.2.2 2001:db8::2 2001:db8::3 fe80::1, docker0 172.17.0.1 | 192.0.2.2",
      "eth0 fe80::1, docker0 172.17.0.1, br-0123456789ab 172.18.0.1, br0 192.0.2.2 | 192.0.2.2",
      "eth0 2001:db8::2 | 2001:db8:0:0:0:0:0:2",
      "eth0 fe80::1, docker0 172.17.0.1 | none",
      "eth0 192.0.2.2, eth1 198.51.100.2 | 400 different interfaces (192.0.2.2 on eth0 and 198.51.100.2 on eth1)",
      "eth0 192.0.2.2 192.0.2.3 | 400 interface eth0 (192.0.2.2 and 192.0.2.3)"})
  void multipleAddressesAreRejected(String machine, String found) {
    assertThat(only(machine)).isEqualTo(found);
  }

  @Test
  void configuredAddressIsUsed() {
    assertThat(MachineAddress.toAdvertise(founding("0.0.0.0:2377", "192.0.2.9"))).isEqualTo("192.0.2.9");
    assertThat(MachineAddress.toAdvertise(founding("192.0.2.9:2377", ""))).isEmpty();
  }

  private static NodeLife.Founding founding(String listen, String advertise) {
    return new NodeLife.Founding(listen, advertise, "", false, false, List.of(), 0, 0, "");
  }
}
