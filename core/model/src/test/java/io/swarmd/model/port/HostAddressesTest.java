package io.swarmd.model.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAddressesTest {

  private static final PortConfig WEB = port(Protocol.TCP, 8080, 80);
  private static final PortConfig TLS = port(Protocol.TCP, 443, 443);
  private static final PortConfig NAMES = port(Protocol.UDP, 53, 53);

  private static PortConfig port(Protocol protocol, int published, int target) {
    return PortConfig.newBuilder().setProtocol(protocol).setPublishedPort(published).setTargetPort(target).build();
  }

  private static ServiceSpec service(String label) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().putLabels("swarmd.host-ip", label);
    spec.getEndpointBuilder().addAllPorts(List.of(WEB, TLS, NAMES));
    return spec.build();
  }

  private static List<String> of(String label, PortConfig port) {
    assertThat(HostAddresses.validate(service(label))).isEmpty();
    return HostAddresses.of(service(label).getAnnotations(), port).stream().map(IpAddress::toString).toList();
  }

  @Test
  void addressAppliesToAllPorts() {
    assertThat(of("127.0.0.1", WEB)).containsExactly("127.0.0.1");
    assertThat(of("127.0.0.1, ::1", NAMES)).containsExactlyInAnyOrder("127.0.0.1", "::1");
    assertThat(HostAddresses.of(ServiceSpec.getDefaultInstance().getAnnotations(), WEB)).isEmpty();
  }

  @Test
  void aPortMayHaveAddressesOfItsOwn() {
    String label = "127.0.0.1:8080:80,[::1]:8080:80,[::1]:443:443/tcp";
    assertThat(of(label, WEB)).containsExactlyInAnyOrder("127.0.0.1", "::1");
    assertThat(of(label, TLS)).containsExactly("::1");
    assertThat(of(label, NAMES)).as("a port that is not named").isEmpty();
    assertThat(of("10.0.0.1,127.0.0.1::80", WEB)).containsExactly("127.0.0.1");
    assertThat(of("10.0.0.1,127.0.0.1::80", NAMES)).containsExactly("10.0.0.1");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "localhost|'label swarmd.host-ip: \"localhost\" is not an IP address: write 127.0.0.1 for all ports of the service, or "
          + "127.0.0.1:8080:80 for port 80 published as 8080'",
      "127.0.0.1,|'label swarmd.host-ip: \"\" is not an IP address: write 127.0.0.1 for all ports of the service, or "
          + "127.0.0.1:8080:80 for port 80 published as 8080'",
      "::1:443:443|'label swarmd.host-ip: \"::1:443:443\" is one IPv6 address: write [::1]:443:443 for the port'",
      "127.0.0.1:80:80|'label swarmd.host-ip: the service does not publish the port of \"127.0.0.1:80:80\": write one of "
          + "8080:80/tcp, 443:443/tcp, 53:53/udp after the address'"})
  void errorSuggestsSyntax(String label, String fault) {
    assertThat(HostAddresses.validate(service(label))).contains(fault);
  }

  @ParameterizedTest
  @CsvSource({"8080:80", "127.0.0.1:80", "127.0.0.1:8080:80/http", "::1:8080:80x", "127.0.0.1:8080-8081:80-81"})
  void rejectsInvalidAddress(String label) {
    assertThat(HostAddresses.validate(service(label))).isPresent();
  }
}
