package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.ContainerSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredNameserversTest {

  @Test
  void responsesOmitWhatDocker29CannotDecode() {
    ContainerSpec.Builder stored = ContainerSpec.newBuilder();
    stored.getDnsConfigBuilder().addAllNameservers(List.of("pihole", "192.0.2.1", "192.0.2.1:53", "fe80::1%eth0"));

    assertThat(ContainerShapes.CONTAINER.toJson(stored.build()).at("/DNSConfig/Nameservers")).map(JsonNode::asText)
        .containsExactly("192.0.2.1", "fe80::1%eth0");
  }
}
