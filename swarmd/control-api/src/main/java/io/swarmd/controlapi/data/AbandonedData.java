package io.swarmd.controlapi.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Renames;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns of data that a service write leaves behind. It stays on its node, so nothing is refused. Pure.
 *
 * @param view what the caller sees after the write
 */
record AbandonedData(StoreView view, Service service) {
  /** Many stacks may have been deployed from one file. */
  private static final int MAX_CANDIDATES = 3;

  Stream<String> afterWrite(ServiceSpec before) {
    return before.hasAnnotations() ? VolumeWriter.of(before).stream()
        .flatMap(old -> ofUpdate(old).or(() -> ofConstraints(old)).stream())
        : VolumeWriter.of(service.getSpec()).stream().flatMap(this::ofCreation);
  }

  Stream<String> afterRemoval() {
    return Stream.concat(VolumeNames.of(service.getSpec()).stream(),
            Homes.ownedBy(Table.SERVICE.objectName(service), view).stream().filter(Home::hasFiles).map(Home::name))
        .filter(name -> home(name).isPresent() && MountedVolumes.users(name, view).isEmpty())
        .map(name -> located(name, service) + " is kept, but no longer mounted");
  }

  private Optional<String> ofUpdate(VolumeWriter old) {
    Optional<String> name = nameOf(old.mount())
        .filter(found -> old.isVolume() ? !VolumeNames.hasOptedOut(old.mount()) : home(found).isPresent());
    if (name.isEmpty()) {
      return Optional.empty();
    }
    String path = old.mount().getTarget();
    Optional<Mount> now = VolumeWriter.mounts(service.getSpec()).stream().filter(mount -> mount.getTarget().equals(path))
        .findFirst();
    Optional<String> next = now.flatMap(this::nameOf);
    if (next.equals(name)) {
      return Optional.empty();
    }
    return Optional.of(old.serviceName() + " no longer mounts " + located(name.get(), service) + " at " + path
        + next.map(other -> ", but " + VolumeNames.describe(other)).orElse("") + ". The data is kept: "
        + Renames.reuseHint(name.get()) + " there");
  }

  private Optional<String> ofConstraints(VolumeWriter old) {
    ServiceSpec spec = service.getSpec();
    if (old.spec().getTask().getPlacement().getConstraintsList().equals(spec.getTask().getPlacement().getConstraintsList())
        || VolumeWriter.of(spec).stream()
            .noneMatch(now -> now.sharesFilesWith(old) && VolumeNames.holdsData(now.mount(), spec))) {
      return Optional.empty();
    }
    Optional<Home> home = nameOf(old.mount()).flatMap(this::home);
    List<Node> before = view.all(Table.NODE).stream().filter(node -> DataRules.mayRunOn(old.spec(), node)).toList();
    // Failed starts may have displaced the last task that ran from the history.
    Optional<Node> data = home.map(Home::nodeId).or(() -> lastNode(old)).flatMap(id -> view.get(Table.NODE, id))
        .or(() -> before.stream().findFirst().filter(_ -> before.size() == 1)).filter(before::contains);
    if (data.isEmpty()) {
      return Optional.empty();
    }
    return DataRules.mayRunOn(spec, data.get()) ? Optional.empty() : Optional.of("the constraints of " + old.serviceName()
        + " rule out " + NodeName.of(data.get()) + ", which has its " + old.describe() + ": its tasks "
        + (home.isPresent() || Sticky.isOn(spec) || !Sticky.hasSeveralSlots(spec) ? "wait" : "start elsewhere without the data"));
  }

  private Optional<String> lastNode(VolumeWriter writer) {
    return view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> TaskStates.mayHaveOutput(task) && VolumeWriter.of(task).stream().anyMatch(writer::sharesFilesWith))
        .max(TaskTime.FIRST_MADE_FIRST).map(Task::getNodeId);
  }

  private Stream<String> ofCreation(VolumeWriter writer) {
    Optional<String> volume = Renames.firstVolume(writer.mount(), writer.spec()).filter(this::isUnused);
    return volume.stream().flatMap(name -> Renames.patterns(name, Stack.of(writer.spec().getAnnotations())).stream()
        .flatMap(pattern -> Stream.concat(unmounted(pattern), ofSimilarServices(pattern, writer)))
        .filter(old -> !old.name().equals(name)).limit(MAX_CANDIDATES)
        .map(old -> writer.serviceName() + " gets volume " + name + " at " + writer.mount().getTarget()
            + ". If it was renamed, its data is in " + located(old.name(), old.user()) + ": " + Renames.reuseHint(old.name())));
  }

  private boolean isUnused(String name) {
    return home(name).filter(Home::isConfirmed).isEmpty()
        && view.find(Index.SERVICE_BY_MOUNT, name).stream().allMatch(user -> user.getId().equals(service.getId()));
  }

  /** A volume that the service may have had under its former name, and the service whose tasks show where it is. */
  private record Candidate(String name, Service user) {}

  private Stream<Candidate> unmounted(String pattern) {
    return view.find(Index.HOME_BY_VOLUME_PATTERN, pattern).stream().flatMap(resource -> Home.of(resource).stream())
        .filter(home -> !home.isForgotten() && view.find(Index.SERVICE_BY_MOUNT, home.name()).isEmpty())
        .map(home -> new Candidate(home.name(), service));
  }

  private Stream<Candidate> ofSimilarServices(String pattern, VolumeWriter writer) {
    return view.find(Index.SERVICE_BY_VOLUME_PATTERN, pattern).stream()
        .filter(other -> Renames.mayBeRenamed(writer.spec(), other.getSpec()) && hasRun(other))
        .flatMap(other -> VolumeWriter.mounts(other.getSpec()).stream()
            .filter(mount -> mount.getTarget().equals(writer.mount().getTarget()))
            .flatMap(mount -> Renames.firstVolume(mount, other.getSpec()).stream())
            .filter(name -> nodeOf(name, other).isPresent()).map(name -> new Candidate(name, other)));
  }

  /** A service that the same deploy has just created has no data yet. */
  private boolean hasRun(Service other) {
    Collection<Task> tasks = view.find(Index.TASK_BY_SERVICE, other.getId());
    return tasks.isEmpty() || tasks.stream().anyMatch(task -> TaskStates.observed(task) >= TaskState.RUNNING_VALUE);
  }

  private Optional<String> nameOf(Mount mount) {
    return VolumeNames.mounted(mount, service.getSpec().getAnnotations(), 1);
  }

  private Optional<Home> home(String name) {
    return Homes.named(name, view).filter(home -> !home.isForgotten());
  }

  /** The home, or else where the last task ran. */
  private Optional<Node> nodeOf(String name, Service user) {
    return home(name).map(Home::nodeId).or(() -> view.find(Index.TASK_BY_SERVICE, user.getId()).stream()
            .filter(task -> TaskStates.mayHaveOutput(task) && Homes.mountedBy(task).contains(name))
            .max(TaskTime.FIRST_MADE_FIRST).map(Task::getNodeId))
        .flatMap(id -> view.get(Table.NODE, id));
  }

  private String located(String name, Service user) {
    return VolumeNames.describe(name) + nodeOf(name, user).map(node -> " on " + NodeName.of(node)).orElse("");
  }
}
