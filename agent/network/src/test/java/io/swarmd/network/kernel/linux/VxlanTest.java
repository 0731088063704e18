package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Vxlan;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a VXLAN interface and its entries stay until its settings change. */
@Tag("longer")
class VxlanTest {

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
  void recreatesOnlyWhenSettingsChange(String address) {
    IpAddress local = IpAddress.parse(address).orElseThrow();
    Forwarding entry = new Forwarding("vx0", MacAddress.parse("02:42:0a:00:01:07"), local);
    Vxlan first = new Vxlan("vx0", 4097, 4789, local, 1450);
    try (NetworkNamespace node = namespaces.create("node"); NetworkNamespace network = namespaces.create("network")) {
      node.addVxlan(first, network);
      network.change(List.of(), List.of(new Link("vx0", 0, Optional.empty(), Optional.empty()), entry));
      assertThat(network.read()).hasSize(2).contains(entry);

      node.addVxlan(new Vxlan("vx0", 4097, 4789, local, 1400), network);
      assertThat(network.read()).contains(entry)
          .anyMatch(object -> object instanceof Link link && link.mtu() == 1400);

      Stream.of(new Vxlan("vx0", 4098, 4789, local, 1400), new Vxlan("vx0", 4098, 4790, local, 1400)).forEach(other -> {
        node.addVxlan(other, network);
        assertThat(network.read()).isEmpty();
        network.change(List.of(), List.of(new Link("vx0", 0, Optional.empty(), Optional.empty()), entry));
        node.addVxlan(other, network);
        assertThat(network.read()).contains(entry);
      });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "2001:db8::1"})
  void reportsVxlanIdInUse(String address) {
    IpAddress local = IpAddress.parse(address).orElseThrow();
    try (NetworkNamespace node = namespaces.create("node"); NetworkNamespace network = namespaces.create("network")) {
      node.addVxlan(new Vxlan("vx0", 4097, 4789, local, 1450), network);
      assertThatThrownBy(() -> node.addVxlan(new Vxlan("vx1", 4097, 4789, local, 1450), network))
          .isInstanceOf(KernelException.class)
          .hasMessageStartingWith("cannot create the VXLAN interface vx1: File exists (number 4097 on port 4789");
    }
  }
}
