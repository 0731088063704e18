package io.swarmd.model.problem;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.model.text.VisibleText;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Creates problems, and finds those that concern several nodes. Pure. */
public final class ProblemRules {

  public static final String MANAGERS = "managers";
  public static final String NODE = "node";
  public static final String QUORUM = "quorum";
  public static final String UPGRADE = "upgrade";

  private static final int MAX_LISTED_NODES = 5;
  private static final int MAX_NAME_LENGTH = 100;
  private static final int MAX_TEXT_LENGTH = 300;

  private ProblemRules() {}

  /** Names and errors come from users and their programs, so each is made one short line. */
  public static Problem.Builder of(String kind, String id, String name, String text) {
    return Problem.newBuilder().setKind(kind).setId(id).setName(line(name, MAX_NAME_LENGTH)).setText(line(text, MAX_TEXT_LENGTH));
  }

  public static String line(String text) {
    return line(text, MAX_TEXT_LENGTH);
  }

  private static String line(String text, int maxLength) {
    String line = VisibleText.value(text.strip());
    return line.codePointCount(0, line.length()) <= maxLength ? line
        : line.substring(0, line.offsetByCodePoints(0, maxLength)) + "...";
  }

  /** For a node that returned before it was reported as down. */
  public static Problem ofShortOutage(Node node) {
    return of(NODE, node.getId(), NodeName.of(node), "was down briefly, and its tasks were replaced").setGrave(true).build();
  }

  /** @param unreachable the managers that the leader does not reach */
  public static Optional<Problem> ofManagers(int managers, List<Node> unreachable) {
    int spare = (managers - 1) / 2 - unreachable.size();
    return unreachable.isEmpty() ? Optional.empty() : Optional.of(of(MANAGERS, MANAGERS, names(unreachable),
        (unreachable.size() == 1 ? "manager is" : "managers are") + " unreachable from the leader; "
            + (spare > 0 ? spare + " more can fail without losing quorum" : "one more failure would lose quorum")).setGrave(true)
            .build());
  }

  /** Names the nodes that an upgrade has not reached yet, managers first. */
  public static Optional<Problem> ofUpgrade(Collection<Node> nodes) {
    List<Node> newestFirst = nodes.stream().filter(node -> !version(node).isEmpty())
        .sorted(Comparator.comparing((Node node) -> Release.of(node.getDescription()).map(Release::number).orElse(0))
            .thenComparing(ProblemRules::version).reversed()).toList();
    List<Node> older = newestFirst.stream().filter(node -> !version(node).equals(version(newestFirst.getFirst()))).toList();
    if (older.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(of(UPGRADE, UPGRADE, names(older), "still " + (older.size() == 1 ? "runs " : "run ")
        + older.stream().map(ProblemRules::version).distinct().collect(Collectors.joining(" or "))
        + ": the upgrade to " + version(newestFirst.getFirst()) + " is incomplete"
        + effectOf(older)).build());
  }

  private static String effectOf(List<Node> older) {
    if (older.stream().anyMatch(ProblemRules::isManager)) {
      return "; new features wait for the last manager";
    }
    return older.stream().anyMatch(Release::isTooOld) ? "; nodes before " + Release.PREVIOUS + " get no new tasks" : "";
  }

  private static String version(Node node) {
    return Release.versionOf(node.getDescription());
  }

  private static boolean isManager(Node node) {
    return node.getRole() == NodeRole.MANAGER;
  }

  private static String names(List<Node> nodes) {
    return nodes.stream().sorted(Comparator.comparing((Node node) -> !isManager(node)).thenComparing(node -> NodeName.of(node)))
        .limit(MAX_LISTED_NODES).map(NodeName::of).collect(Collectors.joining(", "))
        + (nodes.size() > MAX_LISTED_NODES ? " and " + (nodes.size() - MAX_LISTED_NODES) + " more" : "");
  }
}
