package io.swarmd.model.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Timestamp;
import io.swarmd.api.network.Extra;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubnetUseTest {

  @ParameterizedTest
  @CsvSource({
      "10.0.1.0/24, 10.0.1.0/24, 10.0.1.1, 3, 253",
      "10.0.1.0/24, 10.0.1.0/24, 10.0.1.1 10.0.1.7 10.0.2.7, 4, 252",
      "10.0.1.0/24, 10.0.1.128/25, 10.0.1.1 10.0.1.200, 4, 126",
      "10.0.1.0/24, 10.0.1.0/24, 10.0.1.0 10.0.1.1, 3, 253",
      "10.0.1.4/31, 10.0.1.4/31, 10.0.1.4, 1, 1",
      "fd00::/64, fd00::/64, fd00::1, 2, 18446744073709551614",
      "fd00::/48, fd00::/48, fd00::1, 2, 18446744073709551615"})
  void countsUsedAndFreeAddresses(String subnet, String range, String held, String taken, String left) {
    Set<IpAddress> addresses =
        Stream.of(held.split(" ")).flatMap(text -> IpAddress.parse(text).stream()).collect(Collectors.toSet());
    SubnetUse use = SubnetUse.of(Subnet.parse(subnet).orElseThrow(), Subnet.parse(range).orElseThrow(), addresses);
    assertThat(Long.toUnsignedString(use.taken())).isEqualTo(taken);
    assertThat(Long.toUnsignedString(use.left())).isEqualTo(left);
    assertThat(SubnetUse.unpacked(SubnetUse.packed(List.of(use)))).containsExactly(use);
  }

  /** The bytes of Go's netip.Prefix, within a message type that Docker Engines know. */
  @Test
  void matchesEngineEncoding() throws Exception {
    Any packed = SubnetUse.packed(List.of(new SubnetUse(Subnet.parse("10.0.1.0/24").orElseThrow(), 3, 253)));
    assertThat(packed.getTypeUrl()).isEqualTo("type.googleapis.com/docker.engine.netextra.Extra");
    assertThat(packed.unpack(Extra.class).getIpamStatus(0).getSubnet().toByteArray()).containsExactly(10, 0, 1, 0, 24);
    assertThat(SubnetUse.unpacked(Any.pack(Timestamp.getDefaultInstance()))).isEmpty();
    assertThat(SubnetUse.unpacked(Any.getDefaultInstance())).isEmpty();
  }
}
