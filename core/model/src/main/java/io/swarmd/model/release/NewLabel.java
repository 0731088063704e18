package io.swarmd.model.release;

import static io.swarmd.model.release.Release.THIRD;

import io.swarmd.api.Annotations;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.sticky.Sticky;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A label of services that the first release ignores. {@code ReleasedNamesTest} fails for one that is not listed here. Labels of
 * other programs, such as swarm-cronjob, are not: they may always be set, and wait for the last manager.
 *
 * @param since the first release that follows it
 */
public record NewLabel(String name, Release since, NeededBy neededBy) {

  /** Who has to know the label before it is used. */
  public enum NeededBy {
    /** Clients set it unasked. Without it, a task runs as before or fails with a reason. */
    NOBODY,
    /** All managers, as each may lead. */
    MANAGERS,
    /** All managers, and the nodes that run the tasks. */
    NODES
  }

  public static final List<NewLabel> ALL = Stream.of(
      all(THIRD, NeededBy.NOBODY, Stream.of(ServiceOption.BUILT_IMAGE.label(), ServiceOption.REGISTRY_ONLY.label(),
          ContainerSetting.CREATE_HOST_PATH.label())),
      all(THIRD, NeededBy.MANAGERS, Stream.of(ServiceOption.AVOID.label(), ServiceOption.STOPPED.label(), StartOrder.LABEL,
          Schedule.LABEL, Schedule.ZONE, Schedule.OVERLAP, Schedule.LATE, Sticky.LABEL, RolloutPolicy.CANARY, RolloutPolicy.FOR,
          RolloutPolicy.ON_FAILURE, RolloutPolicy.PROMOTE, RolloutPolicy.KEEP_OLD)),
      all(THIRD, NeededBy.MANAGERS, Scaling.LABELS.stream()),
      all(THIRD, NeededBy.NODES, Stream.of(HostAddresses.LABEL, RolloutPolicy.UPDATE, RolloutPolicy.ERRORS)),
      all(THIRD, NeededBy.NODES, ContainerSetting.all().stream()
          .filter(setting -> setting != ContainerSetting.CREATE_HOST_PATH).map(ContainerSetting::label)))
      .flatMap(some -> some).toList();

  private static final Map<String, NewLabel> BY_NAME = ALL.stream().collect(Collectors.toMap(NewLabel::name, label -> label));
  /** Of several labels, messages always name the same. */
  private static final Comparator<NewLabel> NEWEST_FIRST =
      Comparator.comparing(NewLabel::since).reversed().thenComparing(NewLabel::name);

  private static Stream<NewLabel> all(Release since, NeededBy neededBy, Stream<String> names) {
    return names.map(name -> new NewLabel(name, since, neededBy));
  }

  /** The labels of a service that managers have to know, the newest first. */
  static Stream<NewLabel> forManagers(Annotations service) {
    return service.getLabelsMap().keySet().stream().map(BY_NAME::get)
        .filter(label -> label != null && label.neededBy != NeededBy.NOBODY).sorted(NEWEST_FIRST);
  }

  /** The newest label of a service that the nodes of its tasks have to know. */
  public static Optional<NewLabel> forNodes(Annotations service) {
    return service.getLabelsCount() == 0 ? Optional.empty()
        : forManagers(service).filter(label -> label.neededBy == NeededBy.NODES).findFirst();
  }
}
