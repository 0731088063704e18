package io.swarmd.bench.worker;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.GetRootCACertificateRequest;
import io.swarmd.api.GetRootCACertificateResponse;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.NodeCAGrpc;
import io.swarmd.api.NodeCertificateStatusRequest;
import io.swarmd.api.NodeCertificateStatusResponse;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.token.JoinToken;
import io.swarmd.identity.transport.CallAnswer;
import io.swarmd.identity.transport.NodeChannels;
import java.security.KeyPair;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Obtains a certificate like a node that joins for the first time. It gets the root from any manager and verifies it with the
 * token. Over a second connection it sends the request and waits for the certificate (identity sheet, section 5). Nothing is
 * stored or retried.
 *
 * @param address of a manager, {@code host:port}
 */
public record Admission(String address, JoinToken token) {

  private static final int CALL_SECONDS = 60;

  /** Obtains credentials for a new node. */
  public CompletableFuture<NodeCredentials> obtain() {
    return roots().thenCompose(this::certificate);
  }

  private CompletableFuture<RootCertificates> roots() {
    ManagedChannel channel = NodeChannels.unverified(address).directExecutor().build();
    CallAnswer<GetRootCACertificateResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    CAGrpc.newStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance(), answer);
    return answer.future().whenComplete((response, failure) -> channel.shutdown()).thenApply(response -> {
      byte[] bundle = response.getCertificate().toByteArray();
      if (!token.rootDigestHex().equals(RootCertificates.digestHex(bundle))) {
        throw new IdentityException("the root of " + address + " is not the one the join token names");
      }
      return RootCertificates.parse(bundle, Instant.now());
    });
  }

  private CompletableFuture<NodeCredentials> certificate(RootCertificates roots) {
    KeyPair pair = PrivateKeys.generate();
    ManagedChannel channel = NodeChannels.anonymous(roots, address).directExecutor().build();
    NodeCAGrpc.NodeCAStub authority =
        NodeCAGrpc.newStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    CallAnswer<IssueNodeCertificateResponse> issued = new CallAnswer<>(UnaryOperator.identity());
    authority.issueNodeCertificate(IssueNodeCertificateRequest.newBuilder()
        .setCsr(ByteString.copyFrom(CertificateRequest.create(pair))).setToken(token.text()).build(), issued);
    return issued.future()
        .thenCompose(node -> status(authority, node.getNodeId()))
        .whenComplete((response, failure) -> channel.shutdown())
        .thenApply(response -> NodeCredentials.verified(
            response.getCertificate().getCertificate().toByteArray(), pair.getPrivate(), roots, Instant.now()));
  }

  /** Managers may answer before the certificate is final. In that case the call is repeated. */
  private static CompletableFuture<NodeCertificateStatusResponse> status(
      NodeCAGrpc.NodeCAStub authority, String nodeId) {
    CallAnswer<NodeCertificateStatusResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    authority.nodeCertificateStatus(NodeCertificateStatusRequest.newBuilder().setNodeId(nodeId).build(), answer);
    return answer.future().thenCompose(response -> switch (response.getStatus().getState()) {
      case ISSUED -> CompletableFuture.completedFuture(response);
      case FAILED -> CompletableFuture.failedFuture(
          new IdentityException("the certificate was refused: " + response.getStatus().getErr()));
      default -> status(authority, nodeId);
    });
  }
}
