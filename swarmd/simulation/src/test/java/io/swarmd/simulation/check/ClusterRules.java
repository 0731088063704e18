package io.swarmd.simulation.check;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.identity.certificate.IssuerIdentity;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the invariants of certificates, the root, network keys and nodes that never connected, and counts their changes. */
public final class ClusterRules {

  private final WriteAttribution writers;
  private final Violations violations;
  /** The Lamport times of the keys that each node has. */
  private final Map<String, Set<Long>> keys = new HashMap<>();
  private int certificates;
  private int roots;
  private int keyChanges;
  private int neverConnected;

  ClusterRules(WriteAttribution writers, Violations violations) {
    this.writers = writers;
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      switch (change) {
        case Change.Updated<?> updated when updated.object() instanceof Cluster cluster ->
            updated((Cluster) updated.old(), cluster, committed);
        case Change.Updated<?> updated when updated.object() instanceof Node node -> updated((Node) updated.old(), node);
        case Change.Deleted<?> deleted when deleted.object() instanceof Node node -> deleted(node);
        default -> { }
      }
    }
  }

  private void updated(Cluster old, Cluster cluster, ChangeSet committed) {
    ByteString root = cluster.getRootCa().getCaCert();
    if (!root.equals(old.getRootCa().getCaCert())) {
      roots++;
      IssuerIdentity issuer = IssuerIdentity.of(root.toByteArray());
      committed.after().all(Table.NODE).stream().filter(Node::hasDescription)
          .filter(node -> !IssuerIdentity.of(node.getDescription().getTlsInfo()).equals(issuer))
          .forEach(node -> violations.add("the root is another, but not that of " + node.getId()));
    }
    if (!old.getNetworkBootstrapKeysList().equals(cluster.getNetworkBootstrapKeysList())) {
      keyChanges++;
    }
  }

  private void updated(Node old, Node node) {
    if (node.getCertificate().getStatus().getState() == IssuanceStatus.State.ISSUED
        && !node.getCertificate().getCertificate().equals(old.getCertificate().getCertificate())) {
      certificates++;
    }
  }

  private void deleted(Node node) {
    if (writers.deleters(node).contains("unregistered-nodes")) {
      neverConnected++;
      if (node.hasDescription()) {
        violations.add("a node was removed as if it had never come: " + node.getId());
      }
    }
  }

  /** Nodes that are up can always decrypt each other's messages. */
  void keysReceived(String nodeId, List<EncryptionKey> given) {
    keys.put(nodeId, given.stream().map(EncryptionKey::getLamportTime).collect(Collectors.toSet()));
    Set<Long> common = given.stream().map(EncryptionKey::getLamportTime).collect(Collectors.toSet());
    keys.values().forEach(common::retainAll);
    Collection<String> subsystems = given.stream().map(EncryptionKey::getSubsystem).collect(Collectors.toSet());
    given.stream().filter(key -> common.contains(key.getLamportTime())).forEach(key -> subsystems.remove(key.getSubsystem()));
    if (!subsystems.isEmpty()) {
      violations.add("nodes have no key in common for " + subsystems + ": " + keys);
    }
  }

  /** The node is down or was removed. */
  public void left(String nodeId) {
    keys.remove(nodeId);
  }

  /** How many certificates were issued. */
  public int certificates() {
    return certificates;
  }

  /** How often the root changed. */
  public int roots() {
    return roots;
  }

  /** How often the network keys changed. */
  public int keyChanges() {
    return keyChanges;
  }

  /** How many nodes were removed because they never connected. */
  public int neverConnected() {
    return neverConnected;
  }
}
