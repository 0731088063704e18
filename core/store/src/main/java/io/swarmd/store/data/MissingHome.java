package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Data of a replica for which the leader has yet to store a home or an exemption (docs/reference/orchestration/homes.md). Pure,
 * and looks up by key only.
 *
 * @param name as nodes know it; empty for a sticky replica without files
 * @param target for an anonymous volume; else empty
 */
public record MissingHome(Task task, String name, String target, Mount mount) {

  /** An Engine reports these if the program did not start, which may be the node's fault. */
  private static final Set<Integer> NOT_STARTED = Set.of(-1, 0, 125, 126, 127, 128);

  /** A cheap test that most tasks fail. */
  public static boolean isPossible(Task task, ServiceSpec service) {
    return task.getSpec().getContainer().getMountsCount() > 0 || Sticky.isOn(service)
        || task.getStatus().getContainer().getAnonymousVolumesCount() > 0;
  }

  public static List<MissingHome> of(Task task, StoreView view) {
    ServiceSpec spec = Homes.specOf(task, view);
    if (!spec.hasAnnotations() || OneOff.is(spec) || ServiceMode.of(spec).everyNode()) {
      return List.of();
    }
    List<MissingHome> missing = new ArrayList<>();
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot())
          .filter(name -> lacksHome(task, mount, name, spec, view))
          .ifPresent(name -> missing.add(new MissingHome(task, name, "", mount)));
    }
    List<Home> homes = Homes.of(task, view);
    for (AnonymousVolume volume : pinningVolumes(task, spec, view)) {
      if (homes.stream().noneMatch(home -> home.target().equals(volume.target()))) {
        volume.mountIn(task.getSpec(), spec)
            .ifPresent(mount -> missing.add(new MissingHome(task, volume.name(), volume.target(), mount)));
      }
    }
    if (missing.isEmpty() && homes.isEmpty() && Sticky.isOn(spec)) {
      missing.add(new MissingHome(task, "", "", Mount.getDefaultInstance()));
    }
    return missing;
  }

  private static boolean lacksHome(Task task, Mount mount, String name, ServiceSpec spec, StoreView view) {
    if (!VolumeNames.holdsData(mount, spec) || !VolumeNames.isValid(name)
        || (task.hasJobIteration() && VolumeNames.isPerSlot(mount))) {
      return false;
    }
    return Homes.of(task, mount, view).isEmpty() && !Homes.isExempt(Replica.of(task), name, spec, view);
  }

  /** Those of a sticky slot, and those in which a database server keeps its data. */
  private static Collection<AnonymousVolume> pinningVolumes(Task task, ServiceSpec spec, StoreView view) {
    Map<String, AnonymousVolume> byTarget = new TreeMap<>();
    if (Sticky.isOn(spec)) {
      task.getSpec().getContainer().getMountsList().stream().filter(SlotVolumes::isAnonymous)
          .map(mount -> SlotVolumes.plainPath(mount.getTarget()))
          .forEach(path -> byTarget.put(path, new AnonymousVolume(SlotVolumes.name(task, path), path)));
    }
    for (AnonymousVolume volume : lastWithAnonymousVolumes(task, view).map(AnonymousVolume::of).orElse(List.of())) {
      if (Sticky.isOn(spec) || new Database(spec).keepsDataAt(volume.target())) {
        byTarget.put(volume.target(), volume);
      }
    }
    return byTarget.values();
  }

  /** The last task that has run in the slot, if its node is known and keeps anonymous volumes for it. */
  public static Optional<Task> lastWithAnonymousVolumes(Task task, StoreView view) {
    if (task.hasJobIteration() || task.getSlot() == 0) {
      return Optional.empty();
    }
    Collection<Task> slot = slotOf(task, view);
    if (slot.stream().allMatch(other -> other.getStatus().getContainer().getAnonymousVolumesCount() == 0)) {
      return Optional.empty();
    }
    return latest(slot.stream().filter(other -> !TaskStates.onAgent(other) || other.getStatus().hasContainer()), view)
        .filter(last -> !AnonymousVolume.of(last).isEmpty());
  }

  private static Collection<Task> slotOf(Task task, StoreView view) {
    return view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), ""));
  }

  /** Whether the service keeps Docker's volume for each node, so that its tasks need not wait for the leader. */
  public boolean isForEachNode(ServiceSpec spec) {
    return target.isEmpty() && !Sticky.isOn(spec) && hasSeveralTasks(spec) && !VolumeNames.isPerSlot(mount);
  }

  public static boolean hasSeveralTasks(ServiceSpec spec) {
    return Sticky.hasSeveralSlots(spec) || spec.getReplicatedJob().getMaxConcurrent() > 1;
  }

  /** The task that has or last had this data. A single replica may have had another slot number. */
  public Optional<Task> predecessor(StoreView view) {
    ServiceSpec spec = Homes.specOf(task, view);
    boolean isByName = target.isEmpty() && !name.isEmpty();
    if (!target.isEmpty() && AnonymousVolume.isName(name)) {
      return lastWithAnonymousVolumes(task, view);
    }
    Collection<Task> earlier = task.hasJobIteration() || (isByName && !Sticky.isOn(spec) && !hasSeveralTasks(spec))
        ? view.find(Index.TASK_BY_SERVICE, task.getServiceId()) : slotOf(task, view);
    return latest(earlier.stream().filter(other -> !isByName || Homes.mountedBy(other).contains(name)), view);
  }

  /** Prefers a task that runs to a later one that has ended. */
  private static Optional<Task> latest(Stream<Task> tasks, StoreView view) {
    return tasks.filter(task -> mayHaveRun(task) && view.get(Table.NODE, task.getNodeId()).isPresent())
        .max(Comparator.comparing((Task task) -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING)
            .thenComparing(TaskTime.FIRST_MADE_FIRST));
  }

  /** False only if the task has not started, by its node's word. */
  public static boolean mayHaveRun(Task task) {
    if (task.getNodeId().isEmpty() || !task.getCopyFromNodeId().isEmpty()) {
      return false;
    }
    return switch (task.getStatus().getState()) {
      case REJECTED -> TaskStates.unconfirmed(task);
      case FAILED -> !task.getStatus().hasContainer() || task.getStatus().getNodeWasAway()
          || TaskReason.of(task).is(ReasonCode.UNHEALTHY)
          || !NOT_STARTED.contains(task.getStatus().getContainer().getExitCode());
      default -> TaskStates.observed(task) >= TaskState.ASSIGNED_VALUE && !VolumeChecks.blocks(task);
    };
  }
}
