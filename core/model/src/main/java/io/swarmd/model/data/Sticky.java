package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The mode that the label {@code swarmd.sticky} selects. Pure. */
public enum Sticky {
  /** Tasks go to any node. */
  OFF,
  /** A slot returns to the node that has its data, and waits for it. */
  STAY,
  /** The same, but the data is moved when that node is drained. */
  MOVE;

  public static final String LABEL = "swarmd.sticky";
  /** The engine label with which a node reports that it sends and receives the volumes of its Engine. */
  public static final String COPIES_LABEL = "swarmd.copies-volumes";

  /** Returns the mode in the label, for example in a task's copy of its service's annotations. */
  public static Sticky of(Annotations service) {
    String value = service.getLabelsOrDefault(LABEL, null);
    return value == null ? OFF : parse(value).orElse(OFF);
  }

  /** Returns the mode in effect. A rollback keeps the label, so it may meet a spec that would be rejected with it. */
  public static Sticky of(ServiceSpec spec) {
    return !isOn(spec) ? OFF : of(spec.getAnnotations()) == MOVE && unmovable(spec).isEmpty() ? MOVE : STAY;
  }

  /** Whether slots of the service keep their nodes. This is cheap. */
  public static boolean isOn(ServiceSpec spec) {
    return of(spec.getAnnotations()) != OFF && spec.hasReplicated() && !Schedule.isSet(spec.getAnnotations());
  }

  /** @param service empty when it is deleted */
  public static boolean isOn(Optional<Service> service) {
    return service.isPresent() && isOn(service.get().getSpec());
  }

  public static Optional<Sticky> parse(String value) {
    return switch (value.strip().toLowerCase(Locale.ROOT)) {
      case "false" -> Optional.of(OFF);
      case "true" -> Optional.of(STAY);
      case "move" -> Optional.of(MOVE);
      default -> Optional.empty();
    };
  }

  /** The task with this label value. It may predate its service's label. */
  public Task in(Task task) {
    if (of(task.getServiceAnnotations()) == this) {
      return task;
    }
    String value = this == MOVE ? "move" : Boolean.toString(this == STAY);
    return task.toBuilder().setServiceAnnotations(task.getServiceAnnotations().toBuilder().putLabels(LABEL, value)).build();
  }

  /**
   * Whether the node can send and receive volumes. One that runs containers has to report that: an earlier swarmd would start
   * the task without its data. Other executors have no local volumes.
   */
  public static boolean copies(Node node) {
    Map<String, String> labels = node.getDescription().getEngine().getLabelsMap();
    return "docker".equals(labels.get(NetworkCarrier.EXECUTOR_LABEL)) ? "true".equals(labels.get(COPIES_LABEL))
        : NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE;
  }

  /** Returns why the label is invalid in this spec, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    String value = spec.getAnnotations().getLabelsOrDefault(LABEL, "false");
    Optional<String> problem = parse(value).map(sticky -> switch (sticky) {
      case OFF -> Optional.<String>empty();
      case STAY -> conflict(spec);
      case MOVE -> conflict(spec).or(() -> unmovable(spec));
    }).orElse(Optional.of("'" + value + "' is not true, move or false"));
    return problem.map(why -> "label " + LABEL + ": " + why);
  }

  private static Optional<String> conflict(ServiceSpec spec) {
    Annotations labels = spec.getAnnotations();
    if (spec.hasReplicatedJob() || spec.hasGlobalJob() || Schedule.isSet(labels)) {
      return Optional.of("jobs and services with a schedule have no persistent slots; use a constraint");
    }
    if (spec.hasGlobal()) {
      return Optional.of("tasks of a global service stay on their nodes anyway");
    }
    if (spec.getUpdate().getOrder() == UpdateOrder.START_FIRST || spec.getRollback().getOrder() == UpdateOrder.START_FIRST) {
      return Optional.of("with the order start-first two tasks would write the same data; update and roll back stop-first");
    }
    if (labels.getLabelsOrDefault(RolloutPolicy.UPDATE, "").strip().equalsIgnoreCase(RolloutPolicy.BLUE_GREEN)) {
      return Optional.of("with " + RolloutPolicy.UPDATE + "=blue-green two tasks would write the same data");
    }
    return ServiceOption.REBALANCE.isOn(spec)
        ? Optional.of(ServiceOption.REBALANCE.label() + " would take tasks away from their data") : Optional.empty();
  }

  /** Whether the service has several replicas, or may scale up automatically. */
  public static boolean hasSeveralSlots(ServiceSpec spec) {
    return Long.compareUnsigned(spec.getReplicated().getReplicas(), 1) > 0 || Scaling.isSet(spec.getAnnotations());
  }

  private static Optional<String> unmovable(ServiceSpec spec) {
    Annotations labels = spec.getAnnotations();
    boolean several = hasSeveralSlots(spec);
    return spec.getTask().getContainer().getMountsList().stream().flatMap(mount -> unmovable(mount, labels, several)
        .map(why -> "the mount at " + mount.getTarget() + " cannot move: " + why).stream()).findFirst();
  }

  private static Optional<String> unmovable(Mount mount, Annotations service, boolean severalSlots) {
    if (mount.getType() == Mount.Type.BIND && !mount.getReadonly()) {
      return Optional.of("only volumes are copied; make it a volume, or read-only");
    }
    if (mount.getType() != Mount.Type.VOLUME) {
      return Optional.empty();
    }
    String driver = mount.getVolumeOptions().getDriverConfig().getName();
    if (!driver.isEmpty() && !driver.equals("local") || mount.getVolumeOptions().getDriverConfig().getOptionsCount() > 0) {
      return Optional.of("only volumes of the driver local without options are copied");
    }
    if (mount.getSource().isEmpty()) {
      return Optional.empty();
    }
    try {
      String name = volumeName(mount, service, 1, "a");
      if (!name.equals(volumeName(mount, service, 1, "b"))) {
        return Optional.of("the name of its volume differs from task to task, or from node to node");
      }
      return severalSlots && name.equals(volumeName(mount, service, 2, "a"))
          ? Optional.of("several slots share its volume; name it " + mount.getSource() + "-{{.Task.Slot}}") : Optional.empty();
    } catch (IllegalArgumentException unreadable) {
      return Optional.of(unreadable.getMessage());
    }
  }

  /** @param instance stands for the id of the task, and for id and name of its node */
  private static String volumeName(Mount mount, Annotations service, long slot, String instance) {
    Task.Builder task = Task.newBuilder().setId(instance).setNodeId(instance).setSlot(slot).setServiceAnnotations(service);
    task.getSpecBuilder().getContainerBuilder().addMounts(mount);
    return TaskTemplates.expand(task.build(), NodeDescription.newBuilder().setHostname(instance).build())
        .getSpec().getContainer().getMounts(0).getSource();
  }
}
