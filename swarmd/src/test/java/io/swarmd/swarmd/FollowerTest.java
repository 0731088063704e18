package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeCAGrpc;
import io.swarmd.api.NodeCertificateStatusRequest;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.SessionRequest;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Iterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A worker that knows only a follower still reaches the leader. */
@Tag("longer")
class FollowerTest {

  private static final SessionRequest REQUEST = SessionRequest.newBuilder()
      .setDescription(NodeDescription.newBuilder().setHostname("sent-by-the-worker")).build();

  @TempDir
  private Path base;

  @Test
  @Tag("dispatch-23")
  @Tag("identity-24")
  void theLeaderSeesTheWorkerBehindAFollowerAndNoSecondRedirect() throws Exception {
    try (LocalSwarm swarm = new LocalSwarm(base)) {
      swarm.start("m1");
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      var tokens = swarm.cluster("m1").getRootCa().getJoinTokens();
      swarm.join("m2", "m1", tokens.getManager());
      NodeCredentials worker = credentialsOf(swarm, "w1", tokens.getWorker());
      ManagedChannel follower = NodeChannels.toManager(new NodeIdentity(worker), swarm.address("m2")).build();
      try {
        await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> seenByTheLeader(swarm, worker, follower));
        refusedOnceRedirected(follower);
        renewed(worker, follower);
      } finally {
        follower.shutdownNow();
      }
    }
  }

  /** The credentials of a worker that has joined and then stopped. */
  private NodeCredentials credentialsOf(LocalSwarm swarm, String name, String token) throws Exception {
    swarm.join(name, "m1", token);
    swarm.stop(name);
    CertificateFiles files = new CertificateFiles(base.resolve(name).resolve("certificates"));
    RootCertificates roots = files.readRoots(Instant.now()).orElseThrow();
    return files.readNode(roots, Instant.now());
  }

  private static void seenByTheLeader(LocalSwarm swarm, NodeCredentials worker, ManagedChannel follower) {
    Iterator<SessionMessage> session = DispatcherGrpc.newBlockingStub(follower)
        .withDeadlineAfter(WAIT_TIMEOUT).session(REQUEST);
    SessionMessage first = session.next();
    assertThat(first.getNode().getId()).isEqualTo(worker.nodeId());
    assertThat(first.getSessionId()).isNotEmpty();
    NodeStatus seen = swarm.control("m1").listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(node -> node.getDescription().getHostname().equals("sent-by-the-worker"))
        .findFirst().orElseThrow().getStatus();
    assertThat(seen.getState()).isEqualTo(NodeStatus.State.READY);
    assertThat(seen.getAddr()).isEqualTo("127.0.0.1");
  }

  private static void refusedOnceRedirected(ManagedChannel follower) {
    Metadata redirected = new Metadata();
    redirected.put(Metadata.Key.of("redirect", Metadata.ASCII_STRING_MARSHALLER), "10.0.0.1:1");
    DispatcherGrpc.DispatcherBlockingStub stub = DispatcherGrpc.newBlockingStub(follower)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(redirected))
        .withDeadlineAfter(WAIT_TIMEOUT);
    assertThatThrownBy(() -> stub.session(REQUEST).next())
        .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
          assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
          assertThat(refused.getStatus().getDescription())
              .isEqualTo("more than one redirect to leader from: [10.0.0.1:1]");
        });
  }

  /** The leader issues the certificate to the node that called the follower, not to the follower. */
  private static void renewed(NodeCredentials worker, ManagedChannel follower) throws Exception {
    KeyPair pair = PrivateKeys.generate();
    String nodeId = NodeCAGrpc.newBlockingStub(follower).withDeadlineAfter(WAIT_TIMEOUT).issueNodeCertificate(
        IssueNodeCertificateRequest.newBuilder().setCsr(ByteString.copyFrom(CertificateRequest.create(pair))).build())
        .getNodeId();
    assertThat(nodeId).isEqualTo(worker.nodeId());
    X509Certificate renewed = await().atMost(WAIT_TIMEOUT).until(() -> certificate(nodeId, follower),
        certificate -> certificate.getPublicKey().equals(pair.getPublic()));
    assertThat(renewed.getSubjectX500Principal().getName()).contains("CN=" + worker.nodeId());
  }

  private static X509Certificate certificate(String nodeId, ManagedChannel follower) {
    return CertificateChain.parse(NodeCAGrpc.newBlockingStub(follower).withDeadlineAfter(WAIT_TIMEOUT).nodeCertificateStatus(
        NodeCertificateStatusRequest.newBuilder().setNodeId(nodeId).build()).getCertificate().getCertificate().toByteArray())
        .getFirst();
  }
}
