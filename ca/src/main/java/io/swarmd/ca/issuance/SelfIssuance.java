package io.swarmd.ca.issuance;

import io.swarmd.api.NodeRole;
import io.swarmd.ca.SigningRoot;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Lets a manager whose certificate is outside its validity sign a temporary one with the CA key in its own store. Managers need
 * certificates to elect the leader that renews them. That store may predate the node's demotion or removal, so the certificate is
 * marked, and each peer checks the role in its own store (docs/reference/identity/certificates.md, 9.11).
 *
 * @param lateRenewal how long after the expiry of its certificate a node may return
 */
public record SelfIssuance(Duration lateRenewal) {

  /** A node remains a manager until its demotion is complete: the others may need its vote for that. */
  public static boolean isManager(StoreView view, String nodeId) {
    return view.get(Table.NODE, nodeId)
        .filter(node -> node.getRole() == NodeRole.MANAGER || node.getSpec().getDesiredRole() == NodeRole.MANAGER).isPresent();
  }

  /**
   * Empty unless the store has the CA key and lists the node as a manager.
   *
   * @param last the last credentials that a leader has issued
   */
  public Optional<NodeCredentials> issue(NodeCredentials last, StoreView view, Instant now) {
    if (last.role() != Role.MANAGER || !isManager(view, last.nodeId()) || now.isAfter(last.notAfter().plus(lateRenewal))) {
      return Optional.empty();
    }
    // With the next root, the node would let a rotation complete before its certificate on disk is replaced.
    return view.get(Table.CLUSTER, last.organization())
        .map(cluster -> SigningRoot.of(cluster.getRootCa().toBuilder().clearRootRotation().build()))
        .filter(SigningRoot::hasKey)
        .map(root -> NodeCredentials.issue(root.authority(now),
            new NodeSubject(last.nodeId(), Role.MANAGER, last.organization(), true), Duration.ofDays(1), now));
  }
}
