package io.swarmd.model.node;

import io.swarmd.api.Node;
import io.swarmd.api.Placement;
import io.swarmd.api.PlacementPreference;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node label as named in constraints and preferences, for example {@code node.labels.zone} (scheduling sheet, 2.2 and 2.6).
 *
 * @param ofEngine whether it is a label of the engine, not one set on the node
 * @param key case-sensitive
 */
public record NodeLabel(boolean ofEngine, String key) {

  private static final String NODE = "node.labels.";
  private static final String ENGINE = "engine.labels.";

  /** The label with this name; empty when the name is not that of a label. The prefix ignores case. */
  public static Optional<NodeLabel> named(String name) {
    return after(NODE, name).map(key -> new NodeLabel(false, key))
        .or(() -> after(ENGINE, name).map(key -> new NodeLabel(true, key)));
  }

  /** The labels to spread over, outermost first; ignores preferences that name no label. */
  public static List<NodeLabel> spreadOver(Placement placement) {
    return placement.getPreferencesList().stream()
        .filter(PlacementPreference::hasSpread)
        .flatMap(preference -> named(preference.getSpread().getSpreadDescriptor()).stream())
        .toList();
  }

  /** The node's value; empty for nodes without the label, which are treated as equal. */
  public String valueOn(Node node) {
    return labelsOf(node).getOrDefault(key, "");
  }

  public boolean isOn(Node node) {
    return labelsOf(node).containsKey(key);
  }

  private Map<String, String> labelsOf(Node node) {
    return ofEngine ? node.getDescription().getEngine().getLabelsMap() : node.getSpec().getAnnotations().getLabelsMap();
  }

  private static Optional<String> after(String prefix, String name) {
    boolean named = name.length() > prefix.length() && name.regionMatches(true, 0, prefix, 0, prefix.length());
    return named ? Optional.of(name.substring(prefix.length())) : Optional.empty();
  }
}
