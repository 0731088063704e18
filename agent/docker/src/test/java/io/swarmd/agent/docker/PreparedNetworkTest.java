package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PreparedNetworkTest {

  @Test
  @Tag("podman-5")
  @Tag("podman-8")
  void theContainerHasTheNamespaceAndItsFilesInPlaceOfPodmansNetwork() throws IOException {
    ObjectMapper json = new ObjectMapper();
    ObjectNode request = (ObjectNode) json.readTree("""
        {"Image": "web", "ExposedPorts": {"80/tcp": {}}, "NetworkingConfig": {"EndpointsConfig": {"front": {}}}, "HostConfig": {
          "NetworkMode": "front", "Binds": ["/a:/b"], "PortBindings": {"80/tcp": [{}]}, "Dns": ["10.0.0.1"], "Memory": 7}}""");
    new PreparedNetwork(Path.of("/run/netns/n"), List.of(Path.of("/run/t/hosts"), Path.of("/run/t/resolv.conf"))).addTo(request);
    assertThat(request).isEqualTo(json.readTree("""
        {"Image": "web", "HostConfig": {"NetworkMode": "ns:/run/netns/n", "Memory": 7,
          "Binds": ["/a:/b", "/run/t/hosts:/etc/hosts:rw,Z", "/run/t/resolv.conf:/etc/resolv.conf:rw,Z"]}}"""));
  }
}
