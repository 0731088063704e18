package io.swarmd.network.liveness;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.PathFault;
import io.swarmd.network.liveness.Check.Beacon;
import io.swarmd.network.liveness.Check.PeerPath;
import io.swarmd.network.liveness.FailureDetector.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * What this node has found out about the targets of its traffic.
 *
 * @param statuses of all paths, and of the beacons that have failed
 * @param ingressEncrypted selects the path on which beacons are probed
 */
record Verdict(Map<Check, Status> statuses, boolean ingressEncrypted) {

  static final Verdict NONE = new Verdict(Map.of(), false);

  /** Best first. */
  enum Health { GOOD, SMALL_PACKETS_ONLY, DEAD }

  Status status(Check check) {
    return statuses.getOrDefault(check, Status.UNKNOWN);
  }

  boolean answers(String nodeId) {
    return status(new PeerPath(nodeId, false, false)) == Status.ANSWERING
        || status(new PeerPath(nodeId, true, false)) == Status.ANSWERING;
  }

  /** Returns the health of a task or port; good unless probes have shown otherwise. */
  Health health(String nodeId, boolean encrypted, IpAddress beacon) {
    PeerPath path = new PeerPath(nodeId, encrypted, false);
    // Without the ingress network beacons mean nothing, and only a reply on another path shows that the machine is there.
    boolean isGone = status(new PeerPath(nodeId, ingressEncrypted, false)) == Status.FAILED ? status(path) != Status.ANSWERING
        : status(new Beacon(nodeId, beacon)) == Status.FAILED;
    if (isGone || status(path) == Status.FAILED) {
      return Health.DEAD;
    }
    return status(path.withLargePackets()) == Status.FAILED ? Health.SMALL_PACKETS_ONLY : Health.GOOD;
  }

  /** Returns the most severe fault of the paths to each node that has one. */
  Map<String, PathFault> faults() {
    Map<String, PathFault> faults = new HashMap<>();
    for (Check check : statuses.keySet()) {
      if (check instanceof PeerPath path && !path.large()) {
        fault(path).ifPresent(fault -> faults.merge(path.nodeId(), fault, BinaryOperator.minBy(Comparator.naturalOrder())));
      }
    }
    return faults;
  }

  private Optional<PathFault> fault(PeerPath path) {
    if (status(path) == Status.FAILED) {
      return Optional.of(path.encrypted() ? PathFault.TUNNEL : PathFault.VXLAN);
    }
    Status large = status(path.withLargePackets());
    boolean dropsLarge = status(path) == Status.ANSWERING && (large == Status.FAILED || large == Status.MUTE);
    return dropsLarge ? Optional.of(PathFault.MTU) : Optional.empty();
  }
}
