package io.swarmd.model.port;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.node.DataPathPort;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.status.NextStep;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The published ports that nodes cannot take, according to their reports (docs/reference/data-plane.md, 4.3). Pure. */
public final class UnavailablePorts {

  private static final int MAX_REPORTED = 100;

  /** What has a port on a node. */
  public enum Holder {
    TUNNEL("swarmd's tunnel", NextStep.MOVE_TUNNEL),
    DATA_PATH("the overlay traffic between nodes", NextStep.PUBLISH_OTHER_PORT),
    MANAGER("swarmd's manager API", NextStep.PUBLISH_OTHER_PORT),
    PROGRAM("another program or container", NextStep.FREE_PORT);

    private final String description;
    private final NextStep nextStep;

    Holder(String description, NextStep nextStep) {
      this.description = description;
      this.nextStep = nextStep;
    }

    /** Such as "in use by swarmd's tunnel". */
    public String cause() {
      return "in use by " + description;
    }

    public String nextStep() {
      return nextStep.text();
    }
  }

  private UnavailablePorts() {}

  /** The value of {@link NetworkLabels#PORTS_BUSY} for single ports; empty without any. */
  public static Optional<String> toLabel(Set<PortRange> busy) {
    return busy.stream().sorted(Comparator.comparing(PortRange::first).thenComparing(PortRange::protocol)).limit(MAX_REPORTED)
        .map(PortRange::toString).reduce((first, next) -> first + "," + next);
  }

  /** The published ports that the node has found in use. */
  public static List<PortRange> reportedBy(Node node) {
    String label = node.getDescription().getEngine().getLabelsOrDefault(NetworkLabels.PORTS_BUSY, "");
    return label.isEmpty() ? List.of() : Stream.of(label.split(",", -1)).filter(text -> text.matches("[0-9]{1,5}/(tcp|udp)"))
        .map(text -> new PortRange(text.endsWith("tcp") ? Protocol.TCP : Protocol.UDP,
            Integer.parseInt(text.substring(0, text.indexOf('/'))))).toList();
  }

  public static Optional<PortRange> tunnelPort(Node node) {
    int port = node.getDescription().getTunnel().getPort();
    return port == 0 ? Optional.empty() : Optional.of(new PortRange(Protocol.UDP, port));
  }

  /** What keeps the node from taking a single port, if its reports show that. */
  public static Optional<Holder> holder(Node node, PortRange port) {
    if (tunnelPort(node).equals(Optional.of(port))) {
      return Optional.of(Holder.TUNNEL);
    }
    if (!reportedBy(node).contains(port)) {
      return Optional.empty();
    }
    if (port.equals(new PortRange(Protocol.UDP, DataPathPort.of(node.getVXLANUDPPort())))) {
      return Optional.of(Holder.DATA_PATH);
    }
    boolean isManagerPort = port.protocol() == Protocol.TCP && node.getManagerStatus().getAddr().endsWith(":" + port.first());
    return Optional.of(isManagerPort ? Holder.MANAGER : Holder.PROGRAM);
  }

  /**
   * Returns why no node that is up can take one of the spec's ports, as a message for users. A range works without some of its
   * ports, so only single ports count.
   *
   * @param causes the holders to consider
   */
  public static Optional<String> onAllNodes(ServiceSpec spec, Collection<Node> nodes, Set<Holder> causes) {
    List<Node> up = nodes.stream().filter(node -> node.hasDescription() && !NodeFitness.down(node))
        .filter(node -> !node.getDescription().getEngine().containsLabels(NetworkLabels.MISSING)).toList();
    if (up.isEmpty()) {
      return Optional.empty();
    }
    return PublishedRange.of(spec).stream().map(PublishedRange::ports).filter(PortRange::isSingle)
        .filter(port -> up.stream().allMatch(node -> holder(node, port).filter(causes::contains).isPresent())).findFirst()
        .map(port -> describe(port, up));
  }

  private static String describe(PortRange port, List<Node> nodes) {
    List<Holder> holders = nodes.stream().flatMap(node -> holder(node, port).stream()).distinct().sorted().toList();
    return "no node can publish port " + port + ", which is "
        + holders.stream().map(Holder::cause).collect(Collectors.joining(" or ")) + ": " + holders.getFirst().nextStep();
  }
}
