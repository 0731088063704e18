package io.swarmd.ca.join;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCAGrpc;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.ca.Requests;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.join.Renewer;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Table;
import io.swarmd.testtools.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client and server side of joining, over real TLS. */
@Tag("longer")
class JoinTest {

  private LeadingAuthority authority;
  private EventLoop loop;
  @TempDir private Path directory;

  @BeforeEach
  void start() throws Exception {
    authority = new LeadingAuthority();
    loop = authority.environment.newLoop("join");
  }

  @AfterEach
  void stop() {
    loop.close();
    authority.close();
  }

  private NodeCredentials join(String token) throws Exception {
    return authority.client(loop, directory).join(Optional.empty(), token, NodeSpec.Availability.PAUSE)
        .get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private Node node(String id) {
    return authority.store.view().get(Table.NODE, id).orElseThrow();
  }

  @Test
  void severalNodesJoinAtOnce() {
    int before = authority.store.view().all(Table.NODE).size();
    String token = authority.cluster.getRootCa().getJoinTokens().getWorker();

    List<CompletableFuture<NodeCredentials>> joins = IntStream.range(0, 8).mapToObj(number -> authority
        .client(loop, directory.resolve("node" + number)).join(Optional.empty(), token, NodeSpec.Availability.ACTIVE)).toList();

    assertThat(joins).allSatisfy(join -> assertThat(join).succeedsWithin(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertThat(authority.store.view().all(Table.NODE)).hasSizeGreaterThanOrEqualTo(before + joins.size());
  }

  @Test
  @Tag("identity-12")
  void aWorkerJoinsAndRenews() throws Exception {
    NodeCredentials worker = join(authority.cluster.getRootCa().getJoinTokens().getWorker());
    assertThat(worker.role()).isEqualTo(Role.WORKER);
    assertThat(worker.organization()).isEqualTo("c1");
    assertThat(node(worker.nodeId()).getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.PAUSE);

    NodeIdentity identity = new NodeIdentity(worker);
    CompletableFuture<NodeCredentials> renewed = new CompletableFuture<>();
    identity.onChange(renewed::complete);
    try (Renewer renewer = new Renewer(authority.environment, loop, identity, new CertificateFiles(directory),
        authority.managers(), Optional::empty)) {
      renewer.renewNow(Optional.empty());
      assertThat(renewed.get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).nodeId()).isEqualTo(worker.nodeId());
    }
    assertThat(authority.store.view().all(Table.NODE)).hasSize(1);
  }

  @Test
  @Tag("identity-13")
  void aManagerJoinsAndMayAskForTheUnlockKey() throws Exception {
    NodeCredentials manager = join(authority.cluster.getRootCa().getJoinTokens().getManager());
    assertThat(manager.role()).isEqualTo(Role.MANAGER);
    assertThat(node(manager.nodeId()).getRole()).isEqualTo(NodeRole.MANAGER);
    ManagedChannel channel = NodeChannels.toManager(
        new NodeIdentity(manager), authority.managers().all().getFirst().address()).build();
    assertThat(CAGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().isEmpty()).isTrue();
    channel.shutdownNow();
  }

  /** It is treated as a new node, which needs a token. */
  @Test
  @Tag("longer")
  void aRemovedNodeCannotRenew() throws Exception {
    NodeCredentials worker = join(authority.cluster.getRootCa().getJoinTokens().getWorker());
    authority.removed.add(worker.nodeId());
    ManagedChannel channel = NodeChannels.toAuthority(
        new NodeIdentity(worker), authority.managers().all().getFirst().address()).build();
    NodeCAGrpc.NodeCABlockingStub stub =
        NodeCAGrpc.newBlockingStub(channel).withDeadlineAfter(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    IssueNodeCertificateRequest request = IssueNodeCertificateRequest.newBuilder().setCsr(Requests.csr()).build();
    assertThatThrownBy(() -> stub.issueNodeCertificate(request)).isInstanceOf(StatusRuntimeException.class)
        .hasMessage("INVALID_ARGUMENT: A valid join token is necessary to join this cluster");
    channel.shutdownNow();
  }

  /** Its certificate has expired, so no handshake accepts it. */
  @Test
  void aWorkerThatWasOffForTooLongComesBack() throws Exception {
    NodeCredentials worker = join(authority.cluster.getRootCa().getJoinTokens().getWorker());

    // A negative age is a certificate that is not valid yet. A manager's certificate is that of a node that was demoted since.
    for (int days : new int[] {399, -80}) {
      for (Role role : Role.values()) {
        NodeIdentity identity = outdated(worker.nodeId(), role, days);
        try (Renewer renewer = renew(identity)) {
          Waits.await().until(() -> renewer.problem().isEmpty());
        }
        NodeCredentials renewed = new CertificateFiles(directory).readNode(worker.roots(), authority.environment.now());
        assertThat(renewed.chain()).isEqualTo(identity.current().chain());
        assertThat(renewed.nodeId()).isEqualTo(worker.nodeId());
        assertThat(renewed.role()).isEqualTo(Role.WORKER);
      }
    }
  }

  @Test
  void othersWithExpiredCertificatesStayOut() throws Exception {
    String worker = join(authority.cluster.getRootCa().getJoinTokens().getWorker()).nodeId();

    refused(outdated(worker, Role.WORKER, 401), "longer ago than the managers' --late-renewal of 400 days allows");
    authority.store.update(transaction -> {
      transaction.delete(Table.NODE, worker);
      return true;
    }).get(WAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    for (Role role : Role.values()) {
      refused(outdated(worker, role, 1), "node " + worker + " not found");
    }
  }

  private NodeIdentity outdated(String nodeId, Role role, int daysAgo) {
    Instant begin = authority.environment.now().minus(Duration.ofDays(30 + daysAgo));
    return new NodeIdentity(
        NodeCredentials.issue(authority.authority, new NodeSubject(nodeId, role, "c1"), Duration.ofDays(30), begin));
  }

  private Renewer renew(NodeIdentity identity) {
    Renewer renewer = new Renewer(
        authority.environment, loop, identity, new CertificateFiles(directory), authority.managers(), Optional::empty);
    renewer.start();
    return renewer;
  }

  private void refused(NodeIdentity identity, String why) {
    try (Renewer renewer = renew(identity)) {
      Waits.await().untilAsserted(() -> assertThat(renewer.problem().orElseThrow()).contains(why));
    }
  }
}
