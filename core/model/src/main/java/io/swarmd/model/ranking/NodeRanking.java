package io.swarmd.model.ranking;

import io.swarmd.api.Annotations;
import io.swarmd.api.Node;
import io.swarmd.api.Placement;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.node.NodeLabel;
import io.swarmd.model.service.ServiceOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which node is best for a task of a service. The scheduler and rebalancing both use it, so a new rule for choosing nodes goes
 * here and nowhere else. The criteria, in the order in which they decide:
 *
 * <ol>
 * <li>{@link NodeRules} exclude nodes. The scheduler has more such rules, as it knows all tasks: those in its {@code Filters}.
 * <li>{@link #levels} divide the nodes into branches. The branch with the fewest tasks of the service comes first.
 * <li>{@link Rank} compares the nodes of one branch.
 * </ol>
 *
 * @param specVersion of the service, as failures of other versions do not count
 */
public record NodeRanking(String serviceId, long specVersion, Placement placement, List<Level> levels, boolean byReservation) {

  /** For tasks like this one. */
  public static NodeRanking of(Task task) {
    return of(task.getServiceId(), task.getSpecVersion().getIndex(), task.getSpec(), task.getServiceAnnotations());
  }

  public static NodeRanking of(Service service) {
    return of(service.getId(), service.getSpecVersion().getIndex(), service.getSpec().getTask(),
        service.getSpec().getAnnotations());
  }

  private static NodeRanking of(String serviceId, long specVersion, TaskSpec spec, Annotations service) {
    return new NodeRanking(serviceId, specVersion, spec.getPlacement(),
        levels(spec.getPlacement(), service), ServiceOption.SPREAD_BY_RESERVATION.isOn(service));
  }

  /** Avoided nodes first, then one for each preference. */
  private static List<Level> levels(Placement placement, Annotations service) {
    boolean unlabelledLast = ServiceOption.UNLABELLED_LAST.isOn(service);
    return Stream.<Level>concat(ServiceOption.AVOID.value(service).flatMap(Avoided::parse).stream(),
        NodeLabel.spreadOver(placement).stream().map(label -> new Spread(label, unlabelledLast))).toList();
  }

  /** Keeps a node under pressure from getting tasks as the only one of its branch. Without levels, its rank does that. */
  public NodeRanking avoidingPressure() {
    return levels.isEmpty() ? this : new NodeRanking(serviceId, specVersion, placement,
        Stream.concat(Stream.of(new Pressure()), levels.stream()).toList(), byReservation);
  }

  private record Pressure() implements Level {
    @Override
    public String branchOf(Node node) {
      return NodeConditions.isAvoided(node) ? "avoided" : "";
    }

    @Override
    public boolean isLast(String branch) {
      return !branch.isEmpty();
    }

    @Override
    public int fullness(String branch, int tasksOfService) {
      return 0;
    }
  }

  /** Divides nodes into branches. Equal levels divide them in the same way. */
  public sealed interface Level {

    String branchOf(Node node);

    /** Whether the branch gets tasks only when no other branch has a node that fits. */
    boolean isLast(String branch);

    /** How full the branch is for rebalancing, which moves a task where that makes two branches more even. */
    int fullness(String branch, int tasksOfService);
  }

  /** A preference: a branch for each value of a label, and one for nodes without the label. */
  private record Spread(NodeLabel label, boolean unlabelledLast) implements Level {

    @Override
    public String branchOf(Node node) {
      return label.valueOn(node);
    }

    @Override
    public boolean isLast(String branch) {
      return unlabelledLast && branch.isEmpty();
    }

    @Override
    public int fullness(String branch, int tasksOfService) {
      return tasksOfService;
    }
  }

  /**
   * The nodes that {@link ServiceOption#AVOID} names, and the others.
   *
   * @param value that the label must have; empty for any
   */
  public record Avoided(NodeLabel label, Optional<String> value) implements Level {

    private static final Pattern LABEL = Pattern.compile("\\s*([\\w./-]+)\\s*(?:==?\\s*([^\\s=].*?)\\s*)?");
    private static final String AVOIDED = "avoided";

    /** Reads {@code LABEL} or {@code LABEL=VALUE}, also as constraints have it; empty when it is neither. */
    public static Optional<Avoided> parse(String text) {
      Matcher parts = LABEL.matcher(text);
      // "true", as used for the other options, is not a label name.
      return !parts.matches() || text.strip().equalsIgnoreCase("true") ? Optional.empty()
          : label(parts.group(1)).map(label -> new Avoided(label, Optional.ofNullable(parts.group(2))));
    }

    /** Other keys of constraints, such as {@code node.role}, are not taken for names of labels. */
    private static Optional<NodeLabel> label(String name) {
      boolean ofConstraint = name.matches("(?i)(node|engine)\\..*");
      return ofConstraint ? NodeLabel.named(name) : Optional.of(new NodeLabel(false, name));
    }

    @Override
    public String branchOf(Node node) {
      return label.isOn(node) && value.map(label.valueOn(node)::equalsIgnoreCase).orElse(true) ? AVOIDED : "";
    }

    @Override
    public boolean isLast(String branch) {
      return branch.equals(AVOIDED);
    }

    /** Even one task is too many if other nodes could run it. */
    @Override
    public int fullness(String branch, int tasksOfService) {
      return isLast(branch) && tasksOfService > 0 ? Integer.MAX_VALUE : 0;
    }
  }

  /** A node's task load, as used for ranking. */
  public interface Usage {

    /** Failures of a version of a service on this node; 0 while they are few. The node's conditions add to them. */
    int recentFailures(String serviceId, long specVersion, Instant now);

    /** Tasks of a service that are meant to run here. */
    int activeOf(String serviceId);

    /** All tasks that are meant to run here. */
    int active();

    /** The reserved share of CPU or memory, whichever is larger. */
    double reservedShare();
  }

  /** The criteria that compare nodes of one branch, the first difference decides. Less is better. */
  public record Rank(int recentFailures, int tasksOfService, int tasks, double reserved) implements Comparable<Rank> {

    /** No node with so many tasks has a better rank than this. */
    public static Rank bestWith(int tasks) {
      return new Rank(0, 0, tasks, 0);
    }

    @Override
    public int compareTo(Rank other) {
      int order = Integer.compare(recentFailures, other.recentFailures);
      if (order == 0) {
        order = Integer.compare(tasksOfService, other.tasksOfService);
      }
      if (order == 0) {
        order = Integer.compare(tasks, other.tasks);
      }
      return order != 0 ? order : Double.compare(reserved, other.reserved);
    }
  }

  public Rank rank(Usage node, Instant now) {
    return new Rank(node.recentFailures(serviceId, specVersion, now), node.activeOf(serviceId), node.active(),
        byReservation ? node.reservedShare() : 0);
  }
}
