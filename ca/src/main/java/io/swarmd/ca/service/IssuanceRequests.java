package io.swarmd.ca.service;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.Certificate;
import io.swarmd.api.Cluster;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/** Applies certificate requests to the store, as pure rules. */
final class IssuanceRequests {

  private IssuanceRequests() {}

  /** The role that the token grants; empty when it is invalid. Compares in constant time. */
  static Optional<NodeRole> roleOf(String token, JoinTokens tokens) {
    if (equal(token, tokens.getManager())) {
      return Optional.of(NodeRole.MANAGER);
    }
    return equal(token, tokens.getWorker()) ? Optional.of(NodeRole.WORKER) : Optional.empty();
  }

  private static boolean equal(String given, String expected) {
    return !expected.isEmpty() && MessageDigest.isEqual(
        given.getBytes(StandardCharsets.UTF_8), expected.getBytes(StandardCharsets.UTF_8));
  }

  /** A joining node: accepted, and its certificate not signed yet. */
  static Node newNode(String id, NodeRole role, IssueNodeCertificateRequest request, Cluster cluster) {
    return Node.newBuilder()
        .setId(id)
        .setRole(role)
        .setSpec(NodeSpec.newBuilder()
            .setDesiredRole(role)
            .setMembership(NodeSpec.Membership.ACCEPTED)
            .setAvailability(request.getAvailability()))
        .setCertificate(asked(id, role, request.getCsr(), IssuanceStatus.State.PENDING))
        .setVXLANUDPPort(cluster.getVXLANUDPPort())
        .build();
  }

  /**
   * Records that a known node requests its next certificate; drops the old one. The node gets its current role, not the desired
   * one.
   */
  static Node renew(Transaction transaction, String nodeId, ByteString request) {
    Node node = transaction.get(Table.NODE, nodeId).orElseThrow(() -> Status.NOT_FOUND
        .withDescription("node " + nodeId + " not found when attempting to renew certificate").asRuntimeException());
    return transaction.update(Table.NODE, node.toBuilder()
        .setCertificate(asked(nodeId, role(node), request, IssuanceStatus.State.RENEW))
        .build());
  }

  /**
   * A cluster's first manager is one from the beginning, but the role manager records that role later. With a worker's
   * certificate it would believe that it was demoted, and erase the only copy of the cluster.
   */
  private static NodeRole role(Node node) {
    boolean staysManager = node.getCertificate().getRole() == NodeRole.MANAGER
        && node.getSpec().getDesiredRole() == NodeRole.MANAGER;
    return staysManager ? NodeRole.MANAGER : node.getRole();
  }

  private static Certificate asked(String nodeId, NodeRole role, ByteString request, IssuanceStatus.State state) {
    return Certificate.newBuilder()
        .setCn(nodeId)
        .setRole(role)
        .setCsr(request)
        .setStatus(IssuanceStatus.newBuilder().setState(state))
        .build();
  }

  /** Whether the record stays unchanged until the node requests another certificate. */
  static boolean isFinal(Certificate certificate) {
    return switch (certificate.getStatus().getState()) {
      case ISSUED, FAILED, ROTATE -> true;
      case UNKNOWN, RENEW, PENDING, UNRECOGNIZED -> false;
    };
  }
}
