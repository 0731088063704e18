package io.swarmd.ca.service;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Cluster;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCAGrpc;
import io.swarmd.api.NodeCertificateStatusRequest;
import io.swarmd.api.NodeCertificateStatusResponse;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.ca.ClusterObject;
import io.swarmd.ca.issuance.FirstCertificate;
import io.swarmd.identity.Caller;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.token.ReturnToken;
import io.swarmd.loop.Environment;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The service {@code NodeCA} on the leader: accepts certificate requests, and lets nodes wait for the result. The server's
 * authorisation has already verified the caller's certificate; here a caller with a certificate renews it, and one without needs
 * a token.
 */
public final class NodeCertificateService extends NodeCAGrpc.NodeCAImplBase implements AutoCloseable {

  /** The default time after the expiry of its certificate during which a node may return: a good year. */
  public static final Duration LATE_RENEWAL = Duration.ofDays(400);

  private static final int ID_ATTEMPTS = 4;

  private final Store store;
  private final Environment environment;
  private final Duration lateRenewal;
  private final StatusWaiters waiters;
  private final FirstCertificate firstCertificate = new FirstCertificate();

  public NodeCertificateService(Store store, Environment environment) {
    this(store, environment, LATE_RENEWAL);
  }

  /** @param lateRenewal how long after the expiry of its certificate a node may return */
  public NodeCertificateService(Store store, Environment environment, Duration lateRenewal) {
    this.lateRenewal = lateRenewal;
    this.store = store;
    this.environment = environment;
    this.waiters = new StatusWaiters(store, environment.newLoop("certificate-status"));
  }

  @Override
  public void issueNodeCertificate(
      IssueNodeCertificateRequest request, StreamObserver<IssueNodeCertificateResponse> call) {
    Optional<Cluster> cluster = ClusterObject.in(store.view());
    if (request.getCsr().isEmpty() || request.getAvailability() == NodeSpec.Availability.UNRECOGNIZED) {
      Answers.refuse(call, Answers.INVALID);
    } else if (store.leading().isEmpty()) {
      Answers.refuse(call, Answers.STOPPED);
    } else if (cluster.isEmpty()) {
      Answers.refuse(call, Answers.STARTING);
    } else if (Caller.current().hasCertificate()) {
      renew(Caller.current().nodeId(), request, call);
    } else if (ReturnToken.isReturnToken(request.getToken())) {
      readmit(request, cluster.get(), call);
    } else {
      admit(request, cluster.get(), call);
    }
  }

  private void renew(
      String nodeId, IssueNodeCertificateRequest request, StreamObserver<IssueNodeCertificateResponse> call) {
    Answers.sendLater(call, store
        .update(transaction -> IssuanceRequests.renew(transaction, nodeId, request.getCsr()))
        .thenApply(node -> response(nodeId, node.getSpec().getMembership())));
  }

  /** A node sends a certificate outside its validity in the request. It gets its current role; a removed node is refused. */
  private void readmit(
      IssueNodeCertificateRequest request, Cluster cluster, StreamObserver<IssueNodeCertificateResponse> call) {
    try {
      RootCertificates roots =
          RootCertificates.parse(cluster.getRootCa().getCaCert().toByteArray(), environment.now());
      String nodeId = ReturnToken.verified(request.getToken(), request.getCsr().toByteArray(), roots, cluster.getId(),
          lateRenewal, environment.now());
      if (cluster.containsBlacklistedCertificates(nodeId)) {
        throw new IdentityException("node " + nodeId + ReasonCode.NODE_REMOVED);
      }
      renew(nodeId, request, call);
    } catch (IdentityException refused) {
      Answers.refuse(call, Status.PERMISSION_DENIED.withDescription(refused.getMessage()));
    }
  }

  private void admit(
      IssueNodeCertificateRequest request, Cluster cluster, StreamObserver<IssueNodeCertificateResponse> call) {
    Optional<NodeRole> role = IssuanceRequests.roleOf(request.getToken(), cluster.getRootCa().getJoinTokens());
    if (role.isEmpty()) {
      Answers.refuse(call, Status.INVALID_ARGUMENT
          .withDescription("A valid join token is necessary to join this cluster"));
      return;
    }
    Answers.sendLater(call,
        create(id -> IssuanceRequests.newNode(id, role.get(), request, cluster), cluster, ID_ATTEMPTS)
            .thenApply(node -> response(node.getId(), NodeSpec.Membership.ACCEPTED)));
  }

  /** Stores the node under a new id, and retries with another if that is taken. */
  private CompletableFuture<Node> create(Function<String, Node> node, Cluster cluster, int attempts) {
    Node asking = node.apply(ObjectId.next(environment.random()));
    Node signed = firstCertificate.sign(asking, cluster, environment.now());
    return store.update(transaction ->
        transaction.create(Table.NODE, isCurrent(cluster, transaction) ? signed : asking)).exceptionallyCompose(failure -> {
      boolean taken = FailureCause.of(failure) instanceof StoreException refused
          && refused.reason() == StoreException.Reason.EXISTS;
      return taken && attempts > 1 ? create(node, cluster, attempts - 1) : CompletableFuture.failedFuture(failure);
    });
  }

  /** Whether the cluster object is unchanged since it was read: its root or signer may have changed before this write. */
  private static boolean isCurrent(Cluster read, Transaction transaction) {
    return transaction.get(Table.CLUSTER, read.getId()).filter(read::equals).isPresent();
  }

  private static IssueNodeCertificateResponse response(String nodeId, NodeSpec.Membership membership) {
    return IssueNodeCertificateResponse.newBuilder().setNodeId(nodeId).setNodeMembership(membership).build();
  }

  @Override
  public void nodeCertificateStatus(
      NodeCertificateStatusRequest request, StreamObserver<NodeCertificateStatusResponse> call) {
    if (request.getNodeId().isEmpty()) {
      Answers.refuse(call, Answers.INVALID);
    } else {
      waiters.await(request.getNodeId(), (ServerCallStreamObserver<NodeCertificateStatusResponse>) call);
    }
  }

  /** Ends the waiting calls. */
  @Override
  public void close() {
    waiters.close();
  }
}
