package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.identity.remote.KnownManager;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.MachineAddresses;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DataPathTest {

  private static final MachineAddresses MACHINE = new MachineAddresses(List.of(
      new LinkAddress("eth0", address("192.0.2.5"), 24), new LinkAddress("eth1", address("198.51.100.5"), 24),
      new Route(Route.MAIN, Subnet.parse("0.0.0.0/0").orElseThrow(), Optional.of(address("192.0.2.1")), "eth0")));

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static String found(List<String> managers, String... flags) {
    return Options.read(List.of(flags)).dataPath()
        .address(MACHINE, managers.stream().map(manager -> new KnownManager("m", manager)).toList()).toString();
  }

  @Test
  void configuredAddressTakesPrecedence() {
    assertThat(found(List.of(), "--data-path-addr", "eth1", "--listen-remote-api", "192.0.2.5:4242"))
        .isEqualTo("198.51.100.5");
    assertThat(found(List.of(), "--data-path-addr", "198.51.100.5")).isEqualTo("198.51.100.5");
    assertThatThrownBy(() -> found(List.of(), "--data-path-addr", "192.0.2.99")).isInstanceOf(InvalidOption.class)
        .hasMessage("--data-path-addr: 192.0.2.99 is neither an address nor an interface of this machine");
  }

  @Test
  void defaultsToAdvertisedOrSourceAddress() {
    assertThat(found(List.of(), "--listen-remote-api", "198.51.100.5:4242")).isEqualTo("198.51.100.5");
    assertThat(found(List.of(), "--advertise-remote-api", "198.51.100.5:4242")).isEqualTo("198.51.100.5");
    assertThat(found(List.of("198.51.100.7:4242"), "--advertise-remote-api", "203.0.113.9:4242"))
        .isEqualTo("198.51.100.5");
    assertThat(found(List.of("127.0.0.1:4242"))).isEqualTo("192.0.2.5");
  }

  @Test
  @Tag("data-plane-21")
  void aMachineWithoutAnAddressHasItsLoopbackAddress() {
    assertThat(new Options().dataPath().address(new MachineAddresses(List.of()), List.of())).hasToString("127.0.0.1");
  }

  @Test
  void theLoopbackInterfaceIsOneOfThisMachine() {
    assertThat(found(List.of(), "--data-path-addr", "lo")).isEqualTo("127.0.0.1");
    assertThat(found(List.of(), "--data-path-addr", "127.0.0.1")).isEqualTo("127.0.0.1");
  }
}
