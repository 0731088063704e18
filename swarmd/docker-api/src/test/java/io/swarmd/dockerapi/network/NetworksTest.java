package io.swarmd.dockerapi.network;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.swarmd.api.Network;
import io.swarmd.dockerapi.network.NetworkPruning.Until;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TEST_SECONDS)
class NetworksTest {

  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode();
    node.cluster.add(network("id1", "ingress"));
    node.cluster.add(network("id2", "ov"));
    node.engine.add(localNetwork("e1", "near", Map.of()));
    node.engine.add(localNetwork("e2", "ov", Map.of(EngineCopy.LABEL, "id2")));
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  static Network network(String id, String name) {
    Network.Builder network = Network.newBuilder().setId(id);
    network.getSpecBuilder().setIngress(name.equals("ingress")).getAnnotationsBuilder().setName(name);
    return network.build();
  }

  static JsonNode localNetwork(String id, String name, Map<String, String> labels) {
    JsonMapper mapper = new JsonMapper();
    return mapper.createObjectNode().put("Id", id).put("Name", name)
        .put("Created", "2026-01-02T03:04:05.6+01:00").set("Labels", mapper.valueToTree(labels));
  }

  /** The fake Engine returns all its networks; a real one applies the filters. */
  @ParameterizedTest
  @CsvSource(delimiter = ';', quoteCharacter = '~', value = {
      "{'name':['^ingress$']}; ingress", "{'name':['gres']}; ingress", "{'name':['^gres']}; ''",
      "{'name':['^(ov|x)$']}; ov", "{'name':['(ov']}; ''", "{'id':['^id[2-9]']}; ov", "{'id':['id1']}; ingress"})
  void namesAndIdsAreRegularExpressions(String filters, String found) throws IOException {
    node.engine.clear();
    assertThat(String.join(",", node.names(filters))).isEqualTo(found.replace("'", ""));
  }

  @Test
  void endlessRegularExpressionMatchesNothing() throws IOException {
    node.engine.clear();
    node.cluster.add(network("id3", "a".repeat(60)));
    assertThat(node.names("{'name':['^(a+)+b$']}")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"ov, 200", "ov?scope=swarm, 200", "ov?scope=local, 404", "ov?scope=global, 404", "id2?scope=local, 200",
      "near, 200", "near?scope=local, 200", "near?scope=swarm, 404"})
  void nameIsSearchedWithinItsScope(String asked, String status) throws IOException {
    assertThat(node.request("GET /networks/" + asked)).startsWith(status);
  }

  /** Programs look up a container's network, and expect the scope of a swarm there. */
  @Test
  void copyIsShownAsTheClustersNetwork() throws IOException {
    for (boolean leader : new boolean[] {true, false}) {
      node.hasLeader = leader;
      for (String name : List.of("e2", "id2", "ov")) {
        assertThat(node.request("GET /networks/" + name)).startsWith("200").contains("'Id':'id2'", "'Scope':'swarm'");
      }
      assertThat(node.names("{'scope':['swarm']}")).contains("ov").containsOnlyOnce("ov");
    }
  }

  @Test
  void theEnginesOwnNetworksNeedNoLeader() throws IOException {
    node.hasLeader = false;
    assertThat(node.names("{}")).contains("near");
    assertThat(node.request("GET /networks/near")).startsWith("200");
    assertThat(node.request("GET /networks/new")).isEqualTo("404 {'message':'network new not found'}");
    assertThat(node.request("DELETE /networks/near")).startsWith("204");
  }

  @Test
  void clusterNetworksNeedALeaderForRemoval() throws IOException {
    node.hasLeader = false;
    assertThat(node.request("DELETE /networks/ov")).startsWith("503").contains("the managers have no leader");
    assertThat(node.engine).hasSize(2);
  }

  @Test
  void unusedNetworksArePruned() throws IOException {
    node.cluster.add(network("id3", "busy"));
    node.used.add("id3");
    assertThat(node.request("POST /networks/prune")).isEqualTo("200 {'NetworksDeleted':['ov','near']}");
    assertThat(node.cluster).extracting(Network::getId).containsExactly("id1", "id3");
    assertThat(node.engine).as("the copy is removed with its network").isEmpty();
    assertThat(node.request("POST /networks/prune")).isEqualTo("200 {'NetworksDeleted':null}");
  }

  @Test
  void theCopyOfANetworkInUseIsNotPruned() throws IOException {
    node.cluster.forEach(network -> node.used.add(network.getId()));
    assertThat(node.request("POST /networks/prune")).isEqualTo("200 {'NetworksDeleted':['near']}");
    assertThat(node.engine).extracting(network -> network.path("Id").asText()).containsExactly("e2");
  }

  /** Clients can request this since 1.56. */
  @Test
  void pruningStreamsRemovedNetworks() throws IOException {
    assertThat(node.request("POST /v1.55/networks/prune?stream=1")).isEqualTo("200 {'NetworksDeleted':['ov','near']}");
    node.cluster.add(network("id3", "free"));
    assertThat(node.request("POST /v1.56/networks/prune?stream=1")).startsWith("200")
        .contains("{'id':'free','status':'deleted'}", "{'aux':{'NetworksDeleted':['free']}}");
  }

  /** The cluster's networks have no creation time here, which counts as very old. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "{'label':['keep']} | ['kept']", "{'label!':['keep']} | ['ov','near']",
      "{'label!':['keep','other']} | ['ov','near','kept']",
      "{'until':['2026-01-02T02']} | ['ov']", "{'until':['1h']} | ['ov','near','kept']"})
  void filtersLimitPruning(String filters, String removed) throws IOException {
    node.engine.add(localNetwork("e3", "kept", Map.of("keep", "")));
    assertThat(node.request("POST /networks/prune?filters="
        + URLEncoder.encode(filters.replace('\'', '"'), StandardCharsets.UTF_8)))
        .isEqualTo("200 {'NetworksDeleted':" + removed + "}");
  }

  @ParameterizedTest
  @CsvSource({"90m, 2026-01-31T10:30:00Z", "1h30m0.5s, 2026-01-31T10:29:59.500Z", "1767225600, 2026-01-01T00:00:00Z",
      "2026-01-02T03:04:05Z, 2026-01-02T03:04:05Z", "2026-01-02T03:04:05.25+01:00, 2026-01-02T02:04:05.250Z",
      "2026-01-02T03:04Z, 2026-01-02T03:04:00Z"})
  void untilFilterAcceptsAllTimeFormats(String text, String moment) {
    assertThat(Until.parse(text, Instant.parse("2026-01-31T12:00:00Z"))).isEqualTo(moment);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "1d", "2026-13-01", "-", "-1h", "3000000h"})
  void malformedTimeIsRejected(String text) {
    assertThatThrownBy(() -> Until.parse(text, Instant.EPOCH)).hasMessageContaining("until=" + text);
  }

  @Test
  void aWorkerPrunesItsOwnNetworks() throws IOException {
    node.isWorker = true;
    assertThat(node.request("POST /networks/prune")).isEqualTo("200 {'NetworksDeleted':['near']}");
  }

  @Test
  void namesOfLocalNetworksAreTaken() throws IOException {
    node.cluster.clear();
    assertThat(node.createOverlay("near")).startsWith("HTTP/1.1 409").contains("network with name near already exists");
    assertThat(node.createOverlay("e1")).as("an id").startsWith("HTTP/1.1 201");
    assertThat(node.createOverlay("ov")).as("the copy of a removed network").startsWith("HTTP/1.1 201");
  }
}
