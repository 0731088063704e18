package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stock Docker Engine with two of our managers; skipped on machines that cannot run an Engine. */
@Timeout(240)
@Tag("longer")
class DockerEngineTest {

  /**
   * The two ends of the connection to the Engine's machine. These addresses are reserved for documentation, so they are not
   * routed anywhere else.
   */
  private static final String HERE = "198.51.100.1";
  private static final String THERE = "198.51.100.2";
  private static final String REASON = "a Docker Engine or SwarmKit manager cannot be a manager of this cluster, join "
      + "it with the worker token";

  @TempDir
  private Path base;
  private LocalSwarm swarm;
  private Machine machine;
  private Engine engine;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machine = Machine.start("alpha", base);
    machine.plugInto(HERE, THERE);
    engine = new Engine(machine, base.resolve("engine"));
    swarm = new LocalSwarm(base, HERE);
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes().size() == 1);
    swarm.join("m2", "m1", tokens().getManager());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions()
        .until(() -> nodes().stream().filter(Node::hasManagerStatus).count() == 2);
  }

  @AfterEach
  void stop() throws IOException {
    if (swarm != null) {
      swarm.close();
    }
    if (engine != null) {
      engine.close();
    }
    if (machine != null) {
      machine.close();
    }
  }

  private JoinTokens tokens() {
    return cluster().getRootCa().getJoinTokens();
  }

  private Cluster cluster() {
    return swarm.cluster("m1");
  }

  private List<Node> nodes() {
    return nodes("m1");
  }

  private List<Node> nodes(String through) {
    return swarm.control(through).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private Node engineNode() {
    return nodes().stream().filter(node -> node.getRole() == NodeRole.WORKER).findFirst().orElseThrow();
  }

  @Test
  @Tag("identity-12")
  @Tag("identity-50")
  @Tag("identity-57")
  @Tag("identity-77")
  @Tag("identity-78")
  @Tag("identity-88")
  void anEngineIsAWorkerAndCannotBeAManager() throws Exception {
    Output refused = engine.join(tokens().getManager(), THERE, swarm.address("m1"));
    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.text()).contains("manager stopped: can't initialize raft node: ", REASON);
    await("nothing stays of it").atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(nodes()).hasSize(2));

    assertThat(engine.join(tokens().getWorker(), THERE, swarm.address("m1")).text())
        .contains("This node joined a swarm as a worker.");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions()
        .until(() -> engineNode().getStatus().getState() == NodeStatus.State.READY);
    itKnowsAllManagers();
    itsCertificateNamesItAndItsCluster();
    itIsNotPromoted();
    itGoesThroughARootRotation(engineNode().getId());
  }

  private void itKnowsAllManagers() {
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(engine.docker("info").text().lines().map(String::strip))
        .contains("Manager Addresses:", swarm.address("m1"), swarm.address("m2")));
  }

  private void itsCertificateNamesItAndItsCluster() throws Exception {
    byte[] chain = Files.readAllBytes(engine.certificates().resolve("swarm-node.crt"));
    X509Certificate leaf = CertificateChain.parse(chain).getFirst();
    String nodeId = engineNode().getId();
    assertThat(leaf.getSubjectX500Principal().getName())
        .isEqualTo("CN=" + nodeId + ",OU=swarm-worker,O=" + cluster().getId());
    assertThat(leaf.getSubjectAlternativeNames().stream().<Object>map(name -> name.get(1)))
        .containsExactly("swarm-worker", nodeId);
    byte[] key = Files.readAllBytes(engine.certificates().resolve("swarm-node.key"));
    assertThat(KeyFile.parse(key, Optional.empty()).lockVersion()).isZero();
  }

  private void itIsNotPromoted() {
    Node node = engineNode();
    assertThatThrownBy(() -> swarm.updateNode("m2", node.getId(), spec -> spec.setDesiredRole(NodeRole.MANAGER)))
        .hasMessageStartingWith("FAILED_PRECONDITION: node " + node.getDescription().getHostname()).hasMessageContaining("cannot be a manager");
    assertThat(engineNode().getSpec().getDesiredRole()).isEqualTo(NodeRole.WORKER);
  }

  /** Runs next to a swarmd worker. A third node, which is down, keeps the rotation from finishing. */
  private void itGoesThroughARootRotation(String engineId) throws Exception {
    swarm.join("w1", "m1", tokens().getWorker());
    swarm.join("down", "m1", tokens().getWorker());
    await().atMost(WAIT_TIMEOUT).until(() -> readyNodes("m1").containsAll(Set.of("w1", "down")));
    swarm.stop("down");
    byte[] root = rotate();
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
      itsChainIsCrossSigned(engine.certificates());
      itsChainIsCrossSigned(base.resolve("w1/certificates"));
    });
    String formerLeader = swarm.address("m1");
    demoteFirst();
    // Calls fail while the leadership moves.
    await().atMost(WAIT_TIMEOUT).ignoreExceptionsInstanceOf(StatusRuntimeException.class).untilAsserted(() -> {
      assertThat(swarm.cluster("m2").getRootCa().hasRootRotation()).isTrue();
      assertThat(readyNodes("m2")).contains(engineId, "w1");
      assertThat(engine.docker("info").text()).contains(swarm.address("m2")).doesNotContain(formerLeader);
      assertThat(base.resolve("w1/state.json")).content().contains(swarm.address("m2")).doesNotContain(formerLeader);
    });

    nodes("m2").stream().filter(node -> node.getDescription().getHostname().equals("down")).forEach(down ->
        swarm.control("m2").removeNode(RemoveNodeRequest.newBuilder().setNodeId(down.getId()).setForce(true).build()));
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
      assertThat(swarm.cluster("m2").getRootCa().hasRootRotation()).isFalse();
      assertThat(engine.certificates().resolve("swarm-root-ca.crt")).hasBinaryContent(root);
      assertThat(base.resolve("w1/certificates/swarm-root-ca.crt")).hasBinaryContent(root);
    });
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(readyNodes("m2")).contains(engineId, "w1"));
  }

  /** Node ids; for our own nodes their names. */
  private Set<String> readyNodes(String through) {
    return nodes(through).stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY)
        .flatMap(node -> Stream.of(node.getId(), node.getDescription().getHostname())).collect(Collectors.toSet());
  }

  /** Rotates to a root with another name, so that lists of roots and chains differ; returns its certificate. */
  private byte[] rotate() throws IOException {
    Path certificate = base.resolve("next.crt");
    Path key = base.resolve("next.key");
    Output.of(new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
        "-nodes", "-keyout", key.toString(), "-out", certificate.toString(), "-subj", "/CN=our company", "-days", "3650"))
        .orFail();
    ByteString root = ByteString.copyFrom(Files.readAllBytes(certificate));
    ByteString rootKey = ByteString.copyFrom(Files.readAllBytes(key));
    swarm.updateCluster("m1", request -> request.getSpecBuilder().getCaConfigBuilder()
        .setSigningCaCert(root).setSigningCaKey(rootKey));
    return Files.readAllBytes(certificate);
  }

  private static void itsChainIsCrossSigned(Path certificates) throws IOException {
    List<X509Certificate> chain =
        CertificateChain.parse(Files.readAllBytes(certificates.resolve("swarm-node.crt")));
    assertThat(chain).extracting(certificate -> certificate.getIssuerX500Principal().getName())
        .containsExactly("CN=our company", "CN=swarm-ca");
  }

  /** Every node's session ends with the leader's, and the new one needs a new handshake. */
  private void demoteFirst() {
    Node first = nodes().stream().filter(node -> node.getDescription().getHostname().equals("m1")).findFirst().orElseThrow();
    assertThat(first.getManagerStatus().getLeader()).isTrue();
    swarm.updateNode("m2", first.getId(), spec -> spec.setDesiredRole(NodeRole.WORKER));
  }
}
