package io.swarmd.dockerapi.local;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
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
        "GET /networks/front", ok("{'Name':'front','Driver':'swarmd',"
            + "'Options':{'swarmd.subnets':'10.0.1.0/24 10.0.1.1,fd00:1::/64 fd00:1::1'}}"),
        "GET /containers/stopped/json", ok("{'Id':'c2','Name':'/stopped','NetworkSettings':{'Networks':{'near':{},"
            + "'front':{'Aliases':['db'],'DriverOpts':{'swarmd.names':'stopped,db','swarmd.address':'10.0.1.9'}}}}}"),
        "GET /containers/running/json", ok("{'Name':'/running','State':{'Running':true},"
            + "'NetworkSettings':{'Networks':{'front':{'EndpointID':'e1'}}}}"),
        "POST /networks/front/disconnect", ok(""),
        "POST /networks/front/connect", ok(""),
        "GET /networks/near", new CannedResponse(200, "{\"Name\":\"near\",\"Driver\":\"bridge\"}"),
        "GET /containers/c1/json", new CannedResponse(200, "{\"Name\":\"/first\"}")));
    containers = new NetworkedContainers(engine.asLocal(),
        reference -> Optional.of("far").filter(name -> reference.equals("id-of-far")));
  }

  private static CannedResponse ok(String json) {
    return new CannedResponse(200, json.replace('\'', '"'));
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
  void anUnusedCopyIsRefreshedBeforeAContainerJoinsIt() {
    List<String> refreshed = new ArrayList<>();
    containers = new NetworkedContainers(engine.asLocal(), reference -> {
      refreshed.add(reference);
      throw new Failure(503, "no manager answers");
    });
    body("/networks/front/disconnect", "{'Container':'c1'}");
    assertThat(refreshed).isEmpty();
    assertThat(body("/networks/front/connect", "{'Container':'c1'}")).contains("'swarmd.names':'first'");
    assertThat(body("/containers/create?name=new", "{'HostConfig':{'NetworkMode':'front'}}")).contains("'swarmd.names':'new'");
    assertThat(refreshed).containsExactly("front", "front");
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

  private String connect(String container, String endpoint) {
    return body("/networks/front/connect", "{'Container':'" + container + "','EndpointConfig':" + endpoint + "}");
  }

  private List<String> changes() {
    return engine.requests().stream().filter(request -> request.startsWith("POST"))
        .map(request -> request.replaceFirst(".*/networks/", "").replace('"', '\'')).toList();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'IPAMConfig':{'IPv4Address':'10.0.1.9','IPv6Address':'fd00:1::9'}} | 'swarmd.address':'10.0.1.9,fd00:1::9'",
      "{'IPAMConfig':{'IPv4Address':'10.0.1.9','LinkLocalIPs':['169.254.1.1']}} | 'IPAMConfig':{'LinkLocalIPs':['169.254.1.1']}",
      "{'Links':['a:b'],'GwPriority':3,'DriverOpts':{'a':'b'}} | {'Links':['a:b'],'GwPriority':3,'DriverOpts':{'a':'b',",
      "{'NetworkID':'n1','IPAddress':'10.0.1.9','MacAddress':'02:42:0a:00:01:09'} | 'EndpointConfig':{'DriverOpts'",
      "{'IPAMConfig':null,'MacAddress':''} | 'EndpointConfig':{'DriverOpts'"})
  void endpointFieldsAreTranslatedOrPassedOn(String endpoint, String sent) {
    assertThat(connect("c1", endpoint)).contains(sent);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'IPAMConfig':{'IPv4Address':'fd00:1::9'}} | invalid IPv4 address: fd00:1::9",
      "{'IPAMConfig':{'IPv6Address':'fd00:::9'}} | invalid IPv6 address: fd00:::9",
      "{'IPAMConfig':{'IPv6Address':'fd00:2::9'}} | no configured subnet or ip-range contain the IP address fd00:2::9",
      "{'MacAddress':'02:00:00:00:00:01'} | MacAddress cannot be set"})
  void aRejectedFieldChangesNothing(String endpoint, String error) {
    assertThatThrownBy(() -> connect("stopped", endpoint)).hasMessageContaining(error);
    assertThat(changes()).isEmpty();
  }

  @Test
  void connectingAgainReplacesTheSettingsUnlessTheContainerRuns() {
    assertThatThrownBy(() -> connect("running", "{}")).hasMessage("running is already attached to network front");
    connect("stopped", "{}");
    assertThat(changes()).containsExactly("front/disconnect {'Container':'c2'}");
  }

  @Test
  void aRenamedContainerKeepsItsAliasesAndAddress() {
    Runnable afterRename = containers.prepareRename("stopped", "new");
    assertThat(changes()).isEmpty();
    afterRename.run();
    assertThat(changes()).containsExactly("front/disconnect {'Container':'c2'}", "front/connect {'Container':'c2',"
        + "'EndpointConfig':{'Aliases':['db'],'DriverOpts':{'swarmd.names':'new,db','swarmd.address':'10.0.1.9'}}}");
  }

  @Test
  void aContainerThatNeverRanShowsItsRequestedAddress() {
    JsonNode shown = ShownContainers.forClient(engine.asLocal().show("/containers/stopped/json").orElseThrow(), _ -> Map.of());
    assertThat(shown.at("/NetworkSettings/Networks/front").toString().replace('"', '\''))
        .isEqualTo("{'Aliases':['db'],'DriverOpts':null,'IPAMConfig':{'IPv4Address':'10.0.1.9'}}");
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
