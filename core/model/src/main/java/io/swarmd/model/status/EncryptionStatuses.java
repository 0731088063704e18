package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.encryption.TrafficEncryption;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.node.NodeSite;
import io.swarmd.model.problem.PathProblems;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.release.Release;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Task traffic that crosses the internet in clear text. Nodes of older releases are not listed, because the incomplete upgrade
 * is, nor those whose tunnel a user has disabled. Pure.
 */
public final class EncryptionStatuses {

  private static final String ID_PREFIX = "unencrypted ";

  private EncryptionStatuses() {}

  public static Stream<ObjectStatus> of(Collection<Node> nodes) {
    Map<String, Node> ready = new TreeMap<>();
    nodes.stream().filter(EncryptionStatuses::carriesTraffic).forEach(node -> ready.put(node.getId(), node));
    if (ready.size() < 2 || ready.values().stream().map(TrafficEncryption::dataAddress).noneMatch(NodeSite::isPublic)) {
      return Stream.empty();
    }
    return Stream.concat(ready.values().stream().flatMap(node -> ofNode(node).stream()),
        unencryptedPairs(ready).map(pair -> ofPair(ready.get(pair.getFirst()), ready.get(pair.getLast()))));
  }

  private static boolean carriesTraffic(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY && node.hasDescription()
        && NetworkCarrier.of(node) != NetworkCarrier.NOBODY && !node.getDescription().getNetwork().getTunnelDisabled();
  }

  private static Optional<ObjectStatus> ofNode(Node node) {
    String name = NodeName.of(node);
    String reason;
    NextStep next;
    if (NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE) {
      reason = "it is a stock Docker Engine";
      next = NextStep.REPLACE_ENGINE;
    } else if (Release.isCurrent(node) && !node.getDescription().hasTunnel()) {
      reason = node.getDescription().getEngine().getLabelsOrDefault(NetworkLabels.ENCRYPTS_MISSING, "it has no tunnel");
      next = NextStep.ENABLE_WIREGUARD;
    } else {
      return Optional.empty();
    }
    return Optional.of(status(node.getId(), name + " and other nodes",
        name + " cannot encrypt task traffic over the internet: " + reason, next.text(name)));
  }

  /** Returns the ids of each pair once, whichever of the two reports it. */
  private static Stream<List<String>> unencryptedPairs(Map<String, Node> ready) {
    return ready.values().stream()
        .flatMap(node -> node.getDescription().getNetwork().getUnencryptedNodeIdsList().stream().filter(ready::containsKey)
            .map(otherId -> Stream.of(node.getId(), otherId).sorted().toList()))
        .distinct().filter(pair -> pair.stream().allMatch(id -> ready.get(id).getDescription().hasTunnel()));
  }

  private static ObjectStatus ofPair(Node one, Node other) {
    String names = Stream.of(one, other).map(NodeName::of).sorted().collect(Collectors.joining(" and "));
    String ports = PathProblems.tunnelPorts(one, other);
    return status(one.getId() + " " + other.getId(), names, "task traffic crosses the internet in clear text, because full-size "
        + "packets do not pass UDP port " + ports, NextStep.OPEN_TUNNEL_PORT.text(ports));
  }

  private static ObjectStatus status(String id, String name, String text, String nextStep) {
    return StateName.UNENCRYPTED.of(ProblemRules.of(PathProblems.KIND, ID_PREFIX + id, name, text).build(), nextStep);
  }
}
