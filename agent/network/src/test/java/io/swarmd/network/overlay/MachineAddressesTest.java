package io.swarmd.network.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MachineAddressesTest {

  private static final MachineAddresses MACHINE = new MachineAddresses(List.of(
      held("eth0", "192.0.2.5", 24), held("eth0", "2001:db8::5", 64), held("wg0", "10.8.0.5", 16),
      route("0.0.0.0/0", "eth0"), route("10.8.3.0/24", "eth0"), route("203.0.113.0/24", "wg0")));

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private static KernelObject held(String link, String address, int prefixLength) {
    return new LinkAddress(link, address(address), prefixLength);
  }

  private static KernelObject route(String destination, String link) {
    return new Route(Route.MAIN, Subnet.parse(destination).orElseThrow(), Optional.of(address("192.0.2.1")), link);
  }

  @Test
  void usesMostSpecificRoute() {
    assertThat(MACHINE.towards(address("192.0.2.9"))).contains(address("192.0.2.5"));
    assertThat(MACHINE.towards(address("10.8.7.7"))).contains(address("10.8.0.5"));
    assertThat(MACHINE.towards(address("10.8.3.7"))).contains(address("192.0.2.5"));
    assertThat(MACHINE.towards(address("203.0.113.7"))).contains(address("10.8.0.5"));
    assertThat(MACHINE.towards(address("198.51.100.7"))).contains(address("192.0.2.5"));
    assertThat(MACHINE.towards(address("2001:db8::9"))).contains(address("2001:db8::5"));
    assertThat(MACHINE.towards(address("2001:db9::9"))).isEmpty();
  }

  @Test
  void localAddressIsItsOwnSource() {
    assertThat(MACHINE.towards(address("10.8.0.5"))).contains(address("10.8.0.5"));
  }

  @Test
  void interfacesAreKnownByTheirIpv4Address() {
    assertThat(MACHINE.of("eth0")).contains(address("192.0.2.5"));
    assertThat(MACHINE.of("eth9")).isEmpty();
    assertThat(MACHINE.outward()).contains(address("192.0.2.5"));
    assertThat(new MachineAddresses(List.of()).outward()).isEmpty();
  }
}
