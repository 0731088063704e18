package io.swarmd.swarmctl.network.check;

import io.swarmd.api.Network;
import io.swarmd.api.v1.CheckedWay;
import io.swarmd.api.v1.CheckedWay.State;
import io.swarmd.api.v1.NetworkCheck;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.ProbeAnswer;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.api.v1.UntestedNode;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.swarmctl.network.check.Probes.Outcome;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines the probe results of all nodes. Pure.
 *
 * @param nodes all nodes by id
 * @param outcomes of the nodes that were asked, by id
 * @param dataPort the UDP port of overlay networks
 */
record Summary(
    Network network, Map<String, NodeAddresses> nodes, TestedTasks tasks, Map<String, Outcome> outcomes, int dataPort) {

  NetworkCheck check() {
    List<CheckedWay> paths = outcomes.keySet().stream().flatMap(this::paths)
        .sorted(Comparator.comparing(CheckedWay::getFromNode).thenComparing(CheckedWay::getToNode)).toList();
    int mtu = outcomes.values().stream().flatMap(outcome -> outcome.result().stream()).mapToInt(NetworkProbeResult::getMtu)
        .max().orElse(0);
    return NetworkCheck.newBuilder().setNetworkId(network.getId())
        .setNetworkName(network.getSpec().getAnnotations().getName()).addAllWays(paths)
        .addAllFaults(new PathDiagnosis(nodes, NetworkTraits.tunnelled(network), dataPort, mtu).of(paths))
        .addAllUntested(nodes.values().stream().sorted(Comparator.comparing(NodeAddresses::name))
            .flatMap(node -> untested(node).stream()).toList()).build();
  }

  private Stream<CheckedWay> paths(String from) {
    Map<String, String> nodesByTask = tasks.targets(from).stream()
        .collect(Collectors.toMap(ProbeTarget::getTaskId, ProbeTarget::getNodeId));
    return outcomes.get(from).result().stream().flatMap(result -> result.getAnswersList().stream())
        .filter(answer -> nodesByTask.containsKey(answer.getTaskId()))
        .map(answer -> path(nodes.get(from), nodes.get(nodesByTask.get(answer.getTaskId())), answer));
  }

  private static CheckedWay path(NodeAddresses from, NodeAddresses to, ProbeAnswer answer) {
    return CheckedWay.newBuilder().setFromNodeId(from.id()).setFromNode(from.name()).setToNodeId(to.id()).setToNode(to.name())
        .setState(state(answer)).setMicroseconds(answer.getMicroseconds())
        .setDetail(answer.getOnlyTcp() ? "large packets not tested, the task there answers TCP only" : answer.getDetail())
        .build();
  }

  private static State state(ProbeAnswer answer) {
    return answer.getLargeAnswered() || answer.getOnlyTcp() ? State.CARRIES
        : answer.getSmallAnswered() ? State.ONLY_SMALL : State.NO_ANSWER;
  }

  private Optional<UntestedNode> untested(NodeAddresses node) {
    Optional<Outcome> outcome = Optional.ofNullable(outcomes.get(node.id()));
    return outcome.flatMap(Outcome::result).isPresent() ? Optional.empty() : Optional.of(
        UntestedNode.newBuilder().setNodeId(node.id()).setNode(node.name())
            .setReason(outcome.map(Outcome::skipReason).orElseGet(() -> reason(node))).build());
  }

  private String reason(NodeAddresses node) {
    return !tasks.nodes().contains(node.id()) ? "no task in the network runs there"
        : node.isDown() ? "the node is down"
        : node.isDockerEngine() ? "a Docker Engine answers test packets, but sends none"
        : "there is no other task to send packets to";
  }
}
