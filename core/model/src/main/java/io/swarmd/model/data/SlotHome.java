package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The node that has the data of a sticky slot. Each slot has a resource of its own, so that slots are placed independently of
 * each other. The values are its labels, which any client can read. Pure.
 *
 * @param nodeId empty when a user let the slot forget its node
 * @param nodeName the node's name when this was stored, for the time after its removal
 */
public record SlotHome(String serviceId, long slot, String nodeId, String nodeName) implements DataHome {

  /** The kind of the resources. */
  public static final String KIND = "swarmd.sticky-slot";
  public static final Extension EXTENSION =
      InternalResources.extension(KIND, "Nodes that have the data of sticky slots, kept by managers");

  private static final String SERVICE = "service";
  private static final String SLOT = "slot";
  private static final String NODE = "node";
  private static final String NODE_NAME = "node-name";
  /** The version that the resource had when the slot was last without a node. */
  private static final String FORGOTTEN_AT = "forgotten-at";

  public static SlotHome on(Node node, String serviceId, long slot) {
    return new SlotHome(serviceId, slot, node.getId(), NodeName.of(node));
  }

  /** Id and name of the slot's resource. */
  public static String id(String serviceId, long slot) {
    return prefix(serviceId) + slot;
  }

  @Override
  public String id() {
    return id(serviceId, slot);
  }

  @Override
  public String contents() {
    return "its data";
  }

  /** The id and name prefix of all the service's resources. */
  public static String prefix(String serviceId) {
    return KIND + "." + serviceId + ".";
  }

  /**
   * The id of the node that has the slot's data. A copy on any other node does not count. Empty if the slot has none: it never
   * had a task, it was forgotten, or its service is gone or not sticky any more. Then nothing says that a copy is outdated.
   *
   * @param stored the resource with the {@link #id} of the slot, if there is one
   */
  public static Optional<String> nodeWithData(Optional<Resource> stored) {
    return stored.flatMap(SlotHome::of).filter(home -> !home.isForgotten()).map(SlotHome::nodeId);
  }

  /**
   * Identifies a slot's current data. It is stable when the data moves, and changes when the slot starts over without its data:
   * after it was forgotten, or its resource deleted. A copy with another id may be the last one of that data.
   */
  public static String dataId(Resource stored) {
    return WireTime.instant(stored.getMeta().getCreatedAt()) + "/" + stored.getAnnotations().getLabelsOrDefault(FORGOTTEN_AT, "");
  }

  /** Empty for other resources. */
  public static Optional<SlotHome> of(Resource resource) {
    Annotations stored = resource.getAnnotations();
    if (!resource.getKind().equals(KIND) || !stored.getLabelsOrDefault(SLOT, "").matches("[0-9]{1,18}")) {
      return Optional.empty();
    }
    SlotHome home = new SlotHome(stored.getLabelsOrDefault(SERVICE, ""), Long.parseLong(stored.getLabelsOrThrow(SLOT)),
        stored.getLabelsOrDefault(NODE, ""), stored.getLabelsOrDefault(NODE_NAME, ""));
    return id(home.serviceId, home.slot).equals(resource.getId()) ? Optional.of(home) : Optional.empty();
  }

  /** The homes among the resources, by slot number. */
  public static List<SlotHome> of(Collection<Resource> resources) {
    return resources.stream().flatMap(resource -> of(resource).stream()).sorted(Comparator.comparingLong(SlotHome::slot))
        .toList();
  }

  /**
   * The home that a slot has, even if it is not stored yet because the label is new
   * (docs/reference/orchestration/sticky-slots-and-volume-homes.md, 24.2.2 and 24.2.4).
   *
   * @param tasks all tasks of the slot
   * @param nodes finds a node by its id
   */
  public static Optional<SlotHome> current(Optional<Resource> stored, Collection<Task> tasks,
      Function<String, Optional<Node>> nodes) {
    return ofNewest(tasks, task -> TaskStates.onAgent(task) && TaskStates.wanted(task) && !VolumeChecks.blocks(task), nodes)
        .or(() -> stored.flatMap(SlotHome::of))
        .or(() -> ofNewest(tasks, task -> TaskStates.mayHaveOutput(task)
            && (TaskStates.observed(task) != TaskState.REJECTED_VALUE || TaskStates.unconfirmed(task)), nodes));
  }

  private static Optional<SlotHome> ofNewest(Collection<Task> tasks, Predicate<Task> counts,
      Function<String, Optional<Node>> nodes) {
    return tasks.stream()
        .filter(task -> task.getCopyFromNodeId().isEmpty() && counts.test(task) && nodes.apply(task.getNodeId()).isPresent())
        .max(TaskTime.FIRST_MADE_FIRST)
        .map(task -> on(nodes.apply(task.getNodeId()).orElseThrow(), task.getServiceId(), task.getSlot()));
  }

  /** The resource stays: without one, the slot would get the node of its last task again. */
  public SlotHome forgotten() {
    return new SlotHome(serviceId, slot, "", "");
  }

  /** The resource of a slot that a user pins to this node. The data there gets a new data id. */
  public Resource pinnedByUser(Resource stored) {
    return resource(Optional.of(forgotten().resource(Optional.of(stored))));
  }

  @Override
  public Resource resource(Optional<Resource> stored) {
    String id = id(serviceId, slot);
    Annotations.Builder labels = Annotations.newBuilder().setName(id).putLabels(SERVICE, serviceId)
        .putLabels(SLOT, Long.toString(slot)).putLabels(NODE, nodeId).putLabels(NODE_NAME, nodeName);
    stored.filter(old -> !isForgotten())
        .map(old -> nodeWithData(stored).isEmpty() ? Long.toString(old.getMeta().getVersion().getIndex())
            : old.getAnnotations().getLabelsMap().get(FORGOTTEN_AT))
        .ifPresent(version -> labels.putLabels(FORGOTTEN_AT, version));
    return stored.map(Resource::toBuilder).orElseGet(() -> Resource.newBuilder().setId(id).setKind(KIND))
        .setAnnotations(labels).build();
  }
}
