package io.swarmd.identity.join;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.GetRootCACertificateRequest;
import io.swarmd.api.GetRootCACertificateResponse;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.GetUnlockKeyResponse;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.NodeCAGrpc;
import io.swarmd.api.NodeCertificateStatusRequest;
import io.swarmd.api.NodeCertificateStatusResponse;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.CallAnswer;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.FailureCause;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Connections over gRPC in the three stages of a node: without any trust, with the cluster's roots, and with a certificate. */
final class GrpcAuthority implements AuthorityConnection {

  private static final int CALL_SECONDS = 5;
  /** A node without a certificate has just started. On a slow machine, loading TLS and gRPC takes most of its first calls. */
  private static final int JOIN_CALL_SECONDS = 30;
  private static final int CONNECT_MILLIS = 5000;

  private final String address;
  private final ManagedChannel channel;
  private final int callSeconds;
  private final Consumer<Boolean> onClose;

  private GrpcAuthority(String address, ManagedChannel channel, int callSeconds, Consumer<Boolean> onClose) {
    this.address = address;
    this.channel = channel;
    this.callSeconds = callSeconds;
    this.onClose = onClose;
  }

  /** To any server, without verification. */
  static AuthorityConnector unverified(KnownManagers managers) {
    return (except, remote) -> remote(managers, managers.select(except), JOIN_CALL_SECONDS, NodeChannels::unverified);
  }

  /** To managers verified by the roots, without a client certificate. */
  static AuthorityConnector anonymous(KnownManagers managers, RootCertificates roots) {
    return (except, remote) -> remote(
        managers, managers.select(except), JOIN_CALL_SECONDS, target -> NodeChannels.anonymous(roots, target));
  }

  /**
   * With the node's certificate.
   *
   * @param controlSocket the socket of this node's own manager, while it runs one
   */
  static AuthorityConnector asNode(
      KnownManagers managers, NodeIdentity identity, Supplier<Optional<Path>> controlSocket) {
    return (except, remote) -> {
      Optional<Path> local = remote ? Optional.empty() : controlSocket.get();
      return local.isPresent()
          ? new GrpcAuthority(local.get().toString(), ControlSocket.channel(local.get()).build(), CALL_SECONDS, worked -> {})
          : remote(managers, managers.select(except), CALL_SECONDS, target -> NodeChannels.toAuthority(identity, target));
    };
  }

  private static AuthorityConnection remote(
      KnownManagers managers, KnownManager manager, int callSeconds, Function<String, NettyChannelBuilder> channel) {
    // A wrong address fails sooner than a slow call.
    NettyChannelBuilder builder =
        channel.apply(manager.address()).withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
    return new GrpcAuthority(manager.address(), builder.build(), callSeconds, worked -> managers.ended(manager, worked));
  }

  @Override
  public String address() {
    return address;
  }

  private AuthorityFailure failure(Throwable refused) {
    return AuthorityFailure.of(address, refused);
  }

  @Override
  public CompletableFuture<byte[]> rootCertificate() {
    CallAnswer<GetRootCACertificateResponse> answer = new CallAnswer<>(this::failure);
    CAGrpc.newStub(channel).withDeadlineAfter(callSeconds, TimeUnit.SECONDS)
        .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance(), answer);
    return answer.future().thenApply(response -> response.getCertificate().toByteArray());
  }

  @Override
  public CompletableFuture<IssueNodeCertificateResponse> issue(IssueNodeCertificateRequest request) {
    CallAnswer<IssueNodeCertificateResponse> answer = new CallAnswer<>(this::failure);
    NodeCAGrpc.newStub(channel).withDeadlineAfter(callSeconds, TimeUnit.SECONDS)
        .issueNodeCertificate(request, answer);
    return answer.future();
  }

  @Override
  public CompletableFuture<NodeCertificateStatusResponse> status(String nodeId) {
    CallAnswer<NodeCertificateStatusResponse> answer = new CallAnswer<>(this::failure);
    NodeCAGrpc.newStub(channel).withDeadlineAfter(callSeconds, TimeUnit.SECONDS)
        .nodeCertificateStatus(NodeCertificateStatusRequest.newBuilder().setNodeId(nodeId).build(), answer);
    return answer.future();
  }

  /** A manager without this call has no unlock key. */
  @Override
  public CompletableFuture<KeyLock> unlockKey() {
    CallAnswer<GetUnlockKeyResponse> answer = new CallAnswer<>(this::failure);
    CAGrpc.newStub(channel).withDeadlineAfter(callSeconds, TimeUnit.SECONDS)
        .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance(), answer);
    return answer.future().thenApply(GrpcAuthority::lock).exceptionallyCompose(failure ->
        FailureCause.of(failure) instanceof AuthorityFailure known && known.unknownCall()
            ? CompletableFuture.completedFuture(new KeyLock(Optional.empty(), 0))
            : CompletableFuture.failedFuture(FailureCause.of(failure)));
  }

  private static KeyLock lock(GetUnlockKeyResponse answer) {
    byte[] key = answer.getUnlockKey().toByteArray();
    return new KeyLock(key.length == 0 ? Optional.empty() : Optional.of(UnlockKey.of(key)),
        answer.getVersion().getIndex());
  }

  @Override
  public void close(boolean worked) {
    onClose.accept(worked);
    channel.shutdownNow();
  }
}
