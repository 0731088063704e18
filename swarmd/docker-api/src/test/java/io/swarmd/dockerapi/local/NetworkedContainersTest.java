package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.local.FakeEngine.CannedResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fake Engine has the networks "front", a copy of the cluster's, and "near", one of its own. */
@Timeout(TEST_SECONDS)
class NetworkedContainersTest {

  private FakeEngine engine;
  private NetworkedContainers containers;

  @BeforeEach
  void start() throws IOException {
    engine = new FakeEngine("1.41", Map.of(
        "GET /networks/front", new CannedResponse(200, "{\"Name\":\"front\",\"Driver\":\"swarmd\"}"),
        "GET /networks/near", new CannedResponse(200, "{\"Name\":\"near\",\"Driver\":\"bridge\"}"),
        "GET /containers/c1/json", new CannedResponse(200, "{\"Name\":\"/first\"}")));
    containers = new NetworkedContainers(engine.asLocal(),
        reference -> Optional.of("far").filter(name -> reference.equals("id-of-far")));
  }

  @AfterEach
  void stop() throws IOException {
    engine.close();
  }

  private String body(String target, String body) {
    return new String(containers.prepare(target, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)).body(),
        StandardCharsets.UTF_8).replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'HostConfig':{'NetworkMode':'near'} }",
      "{'HostConfig':{'NetworkMode':'nobody'} }",
      "{'HostConfig':{'NetworkMode':'container:c1'} }",
      "{ }",
      "nonsense"})
  void requestWithoutClusterNetworkIsUnchanged(String request) {
    assertThat(body("/containers/create", request)).isEqualTo(request);
  }

  @Test
  void aliasesAndAddressBecomeDriverOptions() {
    assertThat(body("/v1.41/containers/create?platform=&name=first", "{'HostConfig':{'NetworkMode':'front'},"
        + "'NetworkingConfig':{'EndpointsConfig':{'front':{'Aliases':['db'],'IPAMConfig':{'IPv4Address':'10.0.1.9'}}}}}"))
        .isEqualTo("{'HostConfig':{'NetworkMode':'front'},'NetworkingConfig':{'EndpointsConfig':{'front':{'Aliases':['db'],"
            + "'DriverOpts':{'swarmd.names':'first,db','swarmd.address':'10.0.1.9'}}}}}");
    assertThat(body("/containers/create", "{'HostConfig':{'NetworkMode':'id-of-far'}}")).isEqualTo(
        "{'HostConfig':{'NetworkMode':'far'},'NetworkingConfig':{'EndpointsConfig':{'far':{'DriverOpts':{}}}}}");
  }

  @Test
  void connectUsesTheEnginesContainerName() {
    NetworkedContainers.Prepared connect = containers.prepare("/v1.41/networks/id-of-far/connect",
        "{\"Container\":\"c1\"}".getBytes(StandardCharsets.UTF_8));
    assertThat(connect.target()).isEqualTo("/v1.41/networks/far/connect");
    assertThat(new String(connect.body(), StandardCharsets.UTF_8))
        .isEqualTo("{\"Container\":\"c1\",\"EndpointConfig\":{\"DriverOpts\":{\"swarmd.names\":\"first\"}}}");
    assertThat(body("/networks/id-of-far/disconnect", "{'Container':'c1'}")).isEqualTo("{'Container':'c1'}");
  }
}
