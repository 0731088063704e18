package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fake Podman has the network "near". The cluster has "far". */
@Timeout(TEST_SECONDS)
class PodmanNetworksTest {

  private final List<String> entered = new ArrayList<>();
  private FakeEngine podman;
  private NetworkedContainers containers;

  @BeforeEach
  void start() throws IOException {
    podman = new FakeEngine("1.41", Map.of(
        "GET /networks/near", new CannedResponse(200, "{\"Name\":\"near\",\"Driver\":\"bridge\"}"))).asPodman();
    containers = new NetworkedContainers(podman.asLocal(), reference -> Optional.of("a copy that Podman cannot have"),
        new PodmanNetworks(podman.asLocal(), (network, names, addresses, request) -> {
          entered.add(network + " " + names + " " + addresses);
          request.withObject("/HostConfig").put("NetworkMode", "ns:/there");
          return network.equals("far");
        }));
  }

  @AfterEach
  void stop() throws IOException {
    podman.close();
  }

  private String body(String target, String body) {
    return new String(containers.prepare(target, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)).body(),
        StandardCharsets.UTF_8).replace('"', '\'');
  }

  @Test
  @Tag("podman-14")
  void aContainerStartsInAPreparedNamespace() {
    assertThat(body("/v1.41/containers/create?name=first", "{'HostConfig':{'NetworkMode':'far'},'NetworkingConfig':{"
        + "'EndpointsConfig':{'far':{'Aliases':['db'],'IPAMConfig':{'IPv4Address':'10.0.1.9'}}}}}"))
        .contains("'NetworkMode':'ns:/there'");
    assertThat(entered).containsExactly("far [first, db] [10.0.1.9]");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'HostConfig':{'NetworkMode':'near'} }",
      "{'HostConfig':{'NetworkMode':'nobody'} }",
      "{'HostConfig':{'NetworkMode':'bridge','PortBindings':{'80/tcp':[{}]} } }"})
  void nonClusterNetworksAreLeftToPodman(String request) {
    assertThat(body("/containers/create", request)).isEqualTo(request);
    assertThat(body("/networks/near/connect", "{'Container':'c'}")).isEqualTo("{'Container':'c'}");
  }

  @Test
  void unsupportedRequestsAreRejectedClearly() {
    assertThatThrownBy(() -> body("/containers/create", "{'HostConfig':{'NetworkMode':'far','PortBindings':{'80/tcp':[{}]}}}"))
        .isInstanceOf(Failure.class).hasMessage(
            "Podman cannot attach a container to swarm network far and publish its ports: omit --publish, or create a service");
    assertThatThrownBy(() -> body("/containers/create",
        "{'HostConfig':{'NetworkMode':'far'},'NetworkingConfig':{'EndpointsConfig':{'far':{},'near':{}}}}"))
        .hasMessageContaining("name one network");
    assertThatThrownBy(() -> body("/networks/far/connect", "{'Container':'c'}"))
        .hasMessageContaining("give --network to docker run");
    assertThat(entered).isEmpty();
  }
}
