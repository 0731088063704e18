package io.swarmd.dockerapi.member;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.Network;
import io.swarmd.api.Task;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.SubnetUse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** For objects with all possible fields, responses contain all members of the API and no others. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class EveryAnswerTest {

  private static final int NEWEST = ApiVersion.NEWEST.minor();
  /** Enough objects for each of the mutually exclusive fields to appear. */
  private static final int OBJECTS = 40;

  private static final ByteString ROOT = root();

  private static PopulatedCluster cluster;

  private static ByteString root() {
    try (InputStream certificate = EveryAnswerTest.class.getResourceAsStream("/members/root.pem")) {
      return ByteString.readFrom(certificate);
    } catch (IOException missing) {
      throw new UncheckedIOException(missing);
    }
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = new PopulatedCluster(0);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"Service, /services?status=true", "Task, /tasks/one", "Node, /nodes/one", "Swarm, /swarm",
      "Secret, /secrets/one", "Config, /configs/one", "Network, /networks/one", "Volume, /volumes/one",
      "UnlockKey, /swarm/unlockkey"})
  void responsesContainAllMembers(String object, String path) throws IOException {
    Map<String, ApiMember> members = ApiMember.of(object).stream()
        .collect(Collectors.toMap(ApiMember::toString, member -> member, (one, same) -> one));
    Set<String> returned = new HashSet<>();
    for (int seed = 0; seed < OBJECTS; seed++) {
      cluster.fill(seed);
      cluster.store(cluster.stored(Network.getDefaultInstance()).toBuilder().setExtra(SubnetUse.packed(
          List.of(new SubnetUse(Subnet.parse("10.0.1.0/24").orElseThrow(), 3, 253)))).build());
      Cluster.Builder swarm = cluster.stored(Cluster.getDefaultInstance()).toBuilder();
      swarm.getRootCaBuilder().setCaCert(ROOT).clearRootRotation();
      cluster.store(swarm.build());
      addPaths(cluster.get(path, NEWEST), "", members, returned);
    }
    Task.Builder attachment = cluster.stored(Task.getDefaultInstance()).toBuilder();
    attachment.getSpecBuilder().getAttachmentBuilder().setContainerId("c");
    cluster.store(attachment.build());
    addPaths(cluster.get(path, NEWEST), "", members, returned);

    assertThat(returned).as("what the API has").filteredOn(member -> !members.containsKey(member)).isEmpty();
    assertThat(members.values()).as("members that no response contains")
        .filteredOn(member -> !member.kind().startsWith("!") && member.until() == NEWEST && !isRejected(member, members))
        .filteredOn(member -> !returned.contains(member.toString())).isEmpty();
  }

  /** Whether all nested members are rejected. */
  private static boolean isRejected(ApiMember member, Map<String, ApiMember> members) {
    List<ApiMember> below = members.values().stream().filter(other -> other.toString().startsWith(member + ".")).toList();
    return !below.isEmpty() && below.stream().allMatch(other -> other.kind().startsWith("!"));
  }

  private static void addPaths(JsonNode shown, String above, Map<String, ApiMember> members, Set<String> paths) {
    if (shown.isArray()) {
      shown.forEach(element -> addPaths(element, above, members, paths));
    } else if (shown instanceof ObjectNode object) {
      object.properties().forEach(member -> {
        String path = above + member.getKey();
        paths.add(path);
        if (!members.containsKey(path) || !members.get(path).kind().equals("names")) {
          addPaths(member.getValue(), path + ".", members, paths);
        }
      });
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "ServiceCreated | /services/create | {'TaskTemplate':{'ContainerSpec':{}}}",
      "ServiceUpdated | /services/one/update?version=1 | {'TaskTemplate':{'ContainerSpec':{}}}",
      "SecretCreated | /secrets/create | {}", "ConfigCreated | /configs/create | {}",
      "NetworkCreated | /networks/create | {'Name':'new','Driver':'overlay'}"})
  void writeResponsesContainAllMembers(String answer, String path, String request) throws IOException {
    JsonNode returned = PopulatedCluster.accepted(
        cluster.post(path, NEWEST, new JsonMapper().readTree(request.replace('\'', '"'))));
    assertThat(returned.properties()).extracting(Map.Entry::getKey)
        .containsExactlyElementsOf(ApiMember.of(answer).stream().map(ApiMember::name).toList());
  }

  @ParameterizedTest
  @CsvSource({"SwarmInit, /swarm/init", "SwarmJoin, /swarm/join", "SwarmUnlock, /swarm/unlock"})
  void nodeCommandsReachTheNode(String request, String path) throws IOException {
    for (ApiMember member : ApiMember.of(request)) {
      for (Sample sample : Sample.of(member).filter(one -> !Sample.isEmptyValue(one.value())).toList()) {
        ObjectNode body = (ObjectNode) new JsonMapper().readTree("{\"ListenAddr\":\"l\",\"RemoteAddrs\":[\"r\"]}");
        JsonNode value = member.name().equals("DataPathPort") ? body.numberNode(7777) : sample.value();
        cluster.life.state = path.endsWith("unlock") ? State.LOCKED : State.INACTIVE;
        PopulatedCluster.accepted(cluster.post(path, NEWEST, body.set(member.name(), value)) + "{}");
        assertThat(cluster.life.asked.toString()).as("%s", member)
            .contains(value.isArray() ? value.get(0).asText() + ", " + value.get(1).asText() : value.asText());
      }
    }
  }
}
