package io.swarmd.dockerapi.swarm;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.Channel;
import io.swarmd.dockerapi.swarm.NodeLife.Standing;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares all swarm commands and routes, in every node state, with the responses of Docker Engine. */
@Timeout(TEST_SECONDS)
class NodeStateRulesTest {

  private static final String DONE = "599 done";
  private static final String OUTSIDE = "503 This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm "
      + "join\" to connect this node to swarm and try again.";
  private static final String WORKER = "503 This node is not a swarm manager. Worker nodes can't be used to view or modify "
      + "cluster state. Please run this command on a manager node or promote the current node to a manager.";
  private static final String STARTING = "503 This node is not a swarm manager. Manager is being prepared or has trouble "
      + "connecting to the cluster.";
  private static final String LOCKED = "503 Swarm is encrypted and needs to be unlocked before it can be used. Please use "
      + "\"docker swarm unlock\" to unlock it.";
  private static final String LEADERLESS = "500 rpc error: code = Unknown desc = The swarm does not have a leader.";
  private static final String MEMBER = "503 This node is already part of a swarm. Use \"docker swarm leave\" to leave this "
      + "swarm and join another one.";
  private static final String NO_MEMBER = "503 This node is not part of a swarm";
  private static final String LEAVES_LOCKED =
      "503 Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.";
  private static final String LEAVES_MANAGERS = "503 You are attempting to leave the swarm on a node that is participating as "
      + "a manager. Doing so may lose the consensus of your cluster. The only way to restore a swarm that has lost consensus "
      + "is to reinitialize it with `--force-new-cluster`. Use `--force` to suppress this message.";
  private static final String NOT_LOCKED = "409 swarm is not locked";

  private static final List<String> MANAGER_ROUTES = List.of("GET /swarm", "GET /swarm/unlockkey",
      "POST /swarm/update?version=1", "GET /nodes", "GET /nodes/a", "POST /nodes/a/update?version=1", "DELETE /nodes/a",
      "GET /services", "GET /services/a", "DELETE /services/a", "GET /services/a/logs?stdout=1", "GET /tasks", "GET /tasks/a",
      "GET /secrets", "GET /secrets/a", "DELETE /secrets/a", "GET /configs", "GET /configs/a", "DELETE /configs/a");

  private static NodeInState node;

  @BeforeAll
  static void start() throws IOException {
    node = new NodeInState();
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  private static Standing standing(State state, boolean isManager, Optional<Channel> managers) {
    return new Standing(state, "a", "192.0.2.1", isManager, managers, "", List.of());
  }

  private static Standing without(State state, boolean isManager) {
    return standing(state, isManager, Optional.empty());
  }

  private static Standing leaderless(State state) {
    return standing(state, true, Optional.of(NodeInState.LEADERLESS));
  }

  static Stream<Arguments> states() {
    return Stream.of(
        //                                                 ping              only managers know  init, join  forced   leave
        arguments(without(State.INACTIVE, false),          "inactive",       OUTSIDE,            DONE,       DONE,    NO_MEMBER,       NO_MEMBER, OUTSIDE),
        arguments(without(State.PENDING, false),           "pending",        WORKER,             MEMBER,     WORKER,  DONE,            DONE,      WORKER),
        arguments(without(State.ACTIVE, false),            "active/worker",  WORKER,             MEMBER,     WORKER,  DONE,            DONE,      WORKER),
        arguments(without(State.PENDING, true),            "pending",        STARTING,             MEMBER,     DONE,    LEAVES_MANAGERS, DONE,      STARTING),
        arguments(without(State.ACTIVE, true),             "active/worker",  STARTING,             MEMBER,     DONE,    LEAVES_MANAGERS, DONE,      STARTING),
        arguments(leaderless(State.PENDING),               "pending",        LEADERLESS,         MEMBER,     DONE,    DONE,            DONE,      NOT_LOCKED),
        arguments(leaderless(State.ACTIVE),                "active/manager", LEADERLESS,         MEMBER,     DONE,    DONE,            DONE,      NOT_LOCKED),
        arguments(without(State.LOCKED, true),             "locked",         LOCKED,             MEMBER,     DONE,    LEAVES_LOCKED,   DONE,      DONE),
        arguments(without(State.ERROR, false),             "error",          OUTSIDE,            MEMBER,     DONE,    DONE,            DONE,      OUTSIDE));
  }

  private static String answer(String line, String body) throws IOException {
    String answer = node.send(line, body);
    JsonNode json = new JsonMapper().readTree(answer.substring(4));
    return answer.substring(0, 4) + json.path("message").asText();
  }

  @ParameterizedTest
  @MethodSource("states")
  void allStatesAnswerLikeDockerEngine(Standing standing, String ping, String asked, String entering, String forced,
      String leaving, String leavingByForce, String unlocking) throws IOException {
    node.setStanding(standing);
    assertThat(node.pingState()).isEqualTo(ping);
    for (String line : MANAGER_ROUTES) {
      assertThat(answer(line, line.startsWith("POST") ? "{\"Role\":\"worker\",\"Availability\":\"active\"}" : "")).as(line)
          .isEqualTo(asked);
    }
    assertThat(answer("POST /swarm/init", "{\"ListenAddr\":\"0.0.0.0\"}")).isEqualTo(entering);
    assertThat(answer("POST /swarm/join", "{\"ListenAddr\":\"0.0.0.0\",\"RemoteAddrs\":[\"192.0.2.2\"]}")).isEqualTo(entering);
    assertThat(answer("POST /swarm/init", "{\"ForceNewCluster\":true}")).isEqualTo(forced);
    assertThat(answer("POST /swarm/leave", "")).isEqualTo(leaving);
    assertThat(answer("POST /swarm/leave?force=1", "")).isEqualTo(leavingByForce);
    assertThat(answer("POST /swarm/unlock", "{\"UnlockKey\":\"a\"}")).isEqualTo(unlocking);
    assertThat(node.send("GET /networks", "")).isEqualTo("200 []");

    JsonNode swarm = new JsonMapper().readTree(node.send("GET /info", "").substring(4)).path("Swarm");
    assertThat(swarm.path("LocalNodeState").asText()).isEqualTo(standing.state().name().toLowerCase(Locale.ROOT));
    assertThat(swarm.path("ControlAvailable").asBoolean()).isEqualTo(standing.managers().isPresent());
    assertThat(swarm.path("Error").asText()).isEqualTo(standing.managers().isPresent() ? LEADERLESS.substring(4) : "");
  }

  /** No error advises to leave the swarm: that would delete the node's data. */
  @Test
  void failedNodeReportsItsErrorForEveryCommand() throws IOException {
    String why = "the log in /state/raft cannot be written: no space left on device";
    node.setStanding(new Standing(State.ERROR, "a", "192.0.2.1", true, Optional.empty(), why, List.of()));
    String expected = "503 This node cannot continue in its swarm: " + why;
    for (String line : MANAGER_ROUTES) {
      assertThat(answer(line, line.startsWith("POST") ? "{\"Role\":\"worker\",\"Availability\":\"active\"}" : "")).as(line)
          .isEqualTo(expected);
    }
    assertThat(answer("POST /configs/create", "{\"Name\":\"c\",\"Data\":\"YQ==\"}")).isEqualTo(expected);
    assertThat(answer("POST /swarm/init", "{\"ListenAddr\":\"0.0.0.0\"}")).isEqualTo(expected);
    assertThat(answer("POST /swarm/join", "{\"ListenAddr\":\"0.0.0.0\",\"RemoteAddrs\":[\"192.0.2.2\"]}")).isEqualTo(expected);
    assertThat(answer("POST /swarm/leave", "")).startsWith(expected).contains("would erase its state directory");
    assertThat(answer("POST /swarm/leave?force=1", "")).isEqualTo(DONE);
  }

  @Test
  void allStatesAreTested() {
    Set<NodeStateRules> seen = EnumSet.noneOf(NodeStateRules.class);
    states().forEach(row -> seen.add(NodeStateRules.of((Standing) row.get()[0])));
    assertThat(seen).containsExactlyInAnyOrder(NodeStateRules.values());
  }
}
