package io.swarmd.model.node;

import io.swarmd.api.Node;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What is wrong with the path between two nodes, the most severe first. The names are stored in a label. */
public enum PathFault {
  VXLAN("overlay traffic is lost"),
  TUNNEL("encrypted overlay traffic is lost"),
  MTU("large overlay packets are lost");

  /** Keeps the description of an isolated node small. */
  private static final int MAX_NODES = 10;

  private final String symptom;

  PathFault(String symptom) {
    this.symptom = symptom;
  }

  public String symptom() {
    return symptom;
  }

  /** Returns a list such as {@code NODE=vxlan,NODE=mtu}; empty without faults. */
  public static Optional<String> toLabel(Map<String, PathFault> byNodeId) {
    return byNodeId.keySet().stream().sorted().limit(MAX_NODES)
        .map(id -> id + "=" + byNodeId.get(id).name().toLowerCase(Locale.ROOT)).reduce((list, entry) -> list + "," + entry);
  }

  /** Returns the faults by the id of the other node. Skips entries that it does not understand. */
  public static Map<String, PathFault> reportedBy(Node node) {
    String label = node.getDescription().getEngine().getLabelsOrDefault(NetworkLabels.BROKEN_PATHS, "");
    Map<String, PathFault> faults = new TreeMap<>();
    Stream.of(label.split(",", -1)).limit(MAX_NODES).map(entry -> entry.split("=", 2)).filter(parts -> parts.length == 2)
        .forEach(parts -> Stream.of(values()).filter(fault -> fault.name().equalsIgnoreCase(parts[1]))
            .forEach(fault -> faults.put(parts[0], fault)));
    return faults;
  }
}
