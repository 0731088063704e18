package io.swarmd.model.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkConflictsTest {

  private static NetworkSpec spec(String text) throws TextFormat.ParseException {
    return TextFormat.parse("annotations {name: 'back'} " + text, NetworkSpec.class);
  }

  private static Network allocated(NetworkSpec spec) {
    Network.Builder network = Network.newBuilder().setSpec(spec);
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.0.1.0/24");
    return network.build();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      ""             | internal: true                                  | internal: true
      internal: true | ""                                              | internal: false
      ""             | attachable: true ipv6_enabled: true             | attachable: true and enable_ipv6: true
      ""             | driver_config {options {key: 'encrypted'}}      | the driver option encrypted
      ""             | ipam {configs {subnet: '10.8.0.0/24'}}          | the subnet 10.8.0.0/24
      """)
  void aChangeIsAConflict(String stored, String wanted, String missing) throws TextFormat.ParseException {
    assertThat(NetworkConflicts.withExisting(spec(wanted), allocated(spec(stored))))
        .contains("it exists without " + missing + ", and a network cannot change: give the network another name");
    assertThat(NetworkConflicts.withExisting(spec(wanted), allocated(spec(wanted)))).isEmpty();
  }

  @Test
  void aNetworkMayHaveMoreThanTheFileAsksFor() throws TextFormat.ParseException {
    Network existing = allocated(spec("attachable: true driver_config {options {key: 'encrypted'}}"));

    assertThat(NetworkConflicts.withExisting(spec("ipam {configs {subnet: '10.0.1.0/24'}}"), existing)).isEmpty();
  }

  @Test
  void aNewOverlayNetworkNeedsAFreeSubnet() throws TextFormat.ParseException {
    List<Network> others = List.of(allocated(spec("")));

    assertThat(NetworkConflicts.withOthers(spec("ipam {configs {subnet: '10.0.0.0/16'}}"), others))
        .contains("10.0.0.0/16 overlaps network back: choose another subnet");
    assertThat(NetworkConflicts.withOthers(spec("ipam {configs {subnet: '10.1.0.0/16'}}"), others)).isEmpty();
  }
}
