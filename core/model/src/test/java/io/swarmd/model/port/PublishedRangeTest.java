package io.swarmd.model.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedRangeTest {

  private static ServiceSpec.Builder publishing(ServiceSpec.Builder spec, int first, int count, int target, PublishMode mode) {
    for (int offset = 0; offset < count; offset++) {
      spec.getEndpointBuilder().addPortsBuilder().setProtocol(Protocol.UDP).setPublishMode(mode).setPublishedPort(first + offset)
          .setTargetPort(target + offset);
    }
    return spec;
  }

  private static ServiceSpec.Builder publishing(int first, int count, int target) {
    return publishing(ServiceSpec.newBuilder(), first, count, target, PublishMode.INGRESS);
  }

  private static List<String> ranges(ServiceSpec.Builder spec) {
    return PublishedRange.of(spec.build()).stream().map(range -> range.ports() + ">" + range.target() + range.addresses())
        .toList();
  }

  @Test
  void longRunsAreRangesInAnyOrder() {
    assertThat(ranges(publishing(publishing(5_100, 100, 200), 5_000, 100, 100, PublishMode.INGRESS)))
        .containsExactly("5000-5199/udp>100[]");
    assertThat(ranges(publishing(publishing(5_100, 100, 5_100), 5_000, 100, 100, PublishMode.INGRESS)))
        .containsExactly("5000-5099/udp>100[]", "5100-5199/udp>5100[]");
    assertThat(ranges(publishing(5_000, 16, 5_000))).hasSize(16);
  }

  @Test
  void theLabelForAddressesCutsRanges() {
    ServiceSpec.Builder spec = publishing(5_000, 200, 100);
    spec.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, "127.0.0.1:5100-5199:200-299/udp");
    assertThat(HostAddresses.validate(spec.build())).isEmpty();
    assertThat(ranges(spec)).containsExactly("5000-5099/udp>100[]", "5100-5199/udp>200[127.0.0.1]");

    spec.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, "127.0.0.1:5100-5199:200-298/udp");
    assertThat(HostAddresses.validate(spec.build())).isPresent();
  }

  @Test
  void overlappingRangesAreSplit() {
    assertThat(PortRange.split(List.of(new PortRange(Protocol.UDP, 10, 29), new PortRange(Protocol.UDP, 20, 65_535),
        new PortRange(Protocol.UDP, 20), new PortRange(Protocol.TCP, 15)))).map(PortRange::toString)
        .containsExactly("15/tcp", "10-19/udp", "20/udp", "21-29/udp", "30-65535/udp");
  }

  @ParameterizedTest
  @CsvSource({"20000, 10000, INGRESS, ports", "1000, 100, INGRESS, separate ports", "128, 10000, HOST, ports in host mode"})
  void whatCannotBeCheapIsLimited(int limit, int target, PublishMode mode, String what) {
    assertThat(PortLimits.validate(publishing(ServiceSpec.newBuilder(), 10_000, limit, target, mode).build())).isEmpty();
    assertThat(PortLimits.validate(publishing(ServiceSpec.newBuilder(), 10_000, limit + 1, target, mode).build()).orElseThrow())
        .startsWith("the service publishes " + (limit + 1) + " " + what + ", and the limit is " + limit);
  }

  @Test
  void olderNodesGetOnlyWhatTheyCanHold() {
    Node.Builder older = Node.newBuilder();
    older.getDescriptionBuilder().setHostname("w1").setCanManage(true).setRelease(7);

    assertThat(PortLimits.validate(publishing(5_000, 128, 5_000).build(), List.of(older.build()))).isEmpty();
    assertThat(PortLimits.validate(publishing(5_000, 129, 5_000).build(), List.of(older.build())))
        .contains("more than 128 published ports need release 0.8 on all nodes: upgrade w1 (0.7)");
  }
}
