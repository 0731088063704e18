package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.overlay.Underlay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataPathPinTest {

  private static final IpAddress PUBLIC = IpAddress.parse("198.51.100.2").orElseThrow();
  private static final IpAddress PRIVATE = IpAddress.parse("10.0.0.2").orElseThrow();
  private static final MachineAddresses BOOTING = new MachineAddresses(link("eth0", PUBLIC, 1500, "0.0.0.0/0"));
  private static final MachineAddresses COMPLETE = with(BOOTING, link("eth1", PRIVATE, 1450, "10.0.0.0/16"));

  @TempDir
  Path directory;

  private static List<KernelObject> link(String name, IpAddress address, int mtu, String route) {
    return List.of(new Link(name, mtu, Optional.empty(), Optional.empty()), new LinkAddress(name, address, 32),
        new Route(Route.MAIN, Subnet.parse(route).orElseThrow(), Optional.empty(), name));
  }

  private static MachineAddresses with(MachineAddresses machine, List<KernelObject> more) {
    return new MachineAddresses(Stream.concat(machine.own().stream(), more.stream()).toList());
  }

  private IpAddress start(IpAddress detected, boolean isConfigured, MachineAddresses machine) {
    return new DataPathPin(directory).choose(detected, isConfigured, machine);
  }

  @Test
  void waitsForThePrivateInterfaceUntilAFlagNamesAnother() {
    start(PRIVATE, false, COMPLETE);
    assertThat(start(IpAddress.LOOPBACK, false, new MachineAddresses(List.of()))).isEqualTo(PRIVATE);
    assertThat(start(PUBLIC, false, BOOTING)).isEqualTo(PRIVATE);
    assertThat(new DataPathPin(directory).get()).contains(new Underlay(PRIVATE, 1450));

    assertThat(start(PUBLIC, true, BOOTING)).isEqualTo(PUBLIC);
    assertThat(start(PUBLIC, false, BOOTING)).isEqualTo(PUBLIC);
  }

  @Test
  void followsTheOnlyInterfaceToANewAddress() {
    start(PUBLIC, false, BOOTING);
    assertThat(start(PRIVATE, false, new MachineAddresses(link("ens3", PRIVATE, 1500, "0.0.0.0/0")))).isEqualTo(PRIVATE);
  }

  @Test
  void replacesADamagedFile() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("worker")).resolve("data-path"), "\0\0");
    start(PRIVATE, false, COMPLETE);
    assertThat(start(PUBLIC, false, BOOTING)).isEqualTo(PRIVATE);
  }

  @Test
  void reportOmitsContainersAndDefaultRoutes() {
    MachineAddresses machine = with(with(COMPLETE, link("tun0", PRIVATE, 1400, "0.0.0.0/1")),
        link("docker0", IpAddress.parse("172.17.0.1").orElseThrow(), 1500, "172.17.0.0/16"));
    assertThat(machine.report().getAddressesList()).containsExactly("10.0.0.2", "198.51.100.2");
    assertThat(machine.report().getRoutesList()).containsExactly("10.0.0.0/16", "198.51.100.2/32");
  }
}
