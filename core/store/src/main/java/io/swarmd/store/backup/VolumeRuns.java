package io.swarmd.store.backup;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperationOrBuilder;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the backups, restores and tests in progress. Pure, and looks up by key only. */
public final class VolumeRuns {

  private VolumeRuns() {}

  public static Optional<BackupOperation> operation(String id, StoreView view) {
    return view.unfiltered().get(Table.RESOURCE, BackupOperations.resourceId(id)).flatMap(BackupOperations::of);
  }

  public static List<BackupOperation> active(StoreView view) {
    return find(BackupOperations.ACTIVE, view);
  }

  public static List<BackupOperation> ofStack(String stack, StoreView view) {
    return stack.isEmpty() ? List.of() : find(BackupOperations.stackKey(stack), view);
  }

  /** Those that have this volume or directory, the oldest first. */
  public static List<BackupOperation> of(String name, StoreView view) {
    return find(BackupOperations.dataKey(name), view).stream()
        .filter(operation -> BackupOperations.names(operation).contains(name))
        .sorted(Comparator.comparing(operation -> WireTime.instant(operation.getBegan()))).toList();
  }

  private static List<BackupOperation> find(String key, StoreView view) {
    Collection<Resource> found = view.unfiltered().find(Index.OPERATION_BY_SUBJECT, key);
    return found.isEmpty() ? List.of() : found.stream().flatMap(resource -> BackupOperations.of(resource).stream()).toList();
  }

  /** The state of a volume, with its part of the newest operation in progress. */
  public static Optional<VolumeBackupState> state(String name, StoreView view) {
    return view.get(Table.RESOURCE, VolumeBackup.id(name)).flatMap(VolumeBackup::of).map(state -> withRun(state, view));
  }

  /** The error is left out, as the view may be that of a viewer. */
  public static VolumeBackupState withRun(VolumeBackupState state, StoreView view) {
    return of(state.getVolume(), view).reversed().stream().findFirst()
        .map(operation -> BackupOperations.run(operation, BackupOperations.part(operation, state.getVolume()).orElseThrow()))
        .map(run -> state.toBuilder().setRun(run.toBuilder().clearError()).build()).orElse(state);
  }

  /** Those of its stack, of its volumes, and of the directories that contain one of its own or are within it. */
  public static List<BackupOperation> of(Task task, StoreView view) {
    return concerning(Stack.of(task.getServiceAnnotations()), Homes.namesOf(task, view), view);
  }

  private static List<BackupOperation> concerning(String stack, List<String> names, StoreView view) {
    return Stream.concat(ofStack(stack, view).stream(), names.stream().flatMap(name -> find(BackupOperations.dataKey(name), view)
        .stream().filter(operation -> BackupOperations.names(operation).stream().anyMatch(part -> affects(part, name)))))
        .distinct().toList();
  }

  /** Why the task must not start now. */
  public static Optional<TaskReason> hold(Task task, StoreView view) {
    List<String> names = Homes.namesOf(task, view);
    for (BackupOperation operation : of(task, view)) {
      Optional<OperationPart> held = operation.getPartsList().stream().filter(part -> BackupOperations.holds(operation, part)
          && names.stream().anyMatch(name -> affects(part.getName(), name))).findFirst();
      if (held.isPresent() || holdsWithStack(operation, task)) {
        OperationPart part = held.orElse(operation.getParts(0));
        return Optional.of(VolumeBackup.heldReason(part.getName(), part.getRun()));
      }
    }
    // A swap that a leader of 0.7 has begun continues once all managers are upgraded.
    return names.stream().flatMap(name -> view.get(Table.RESOURCE, VolumeBackup.id(name)).flatMap(VolumeBackup::of).stream())
        .filter(state -> VolumeBackup.holdsTasks(state.getRun())).findFirst()
        .map(state -> VolumeBackup.heldReason(state.getVolume(), state.getRun()));
  }

  public static boolean holdsWithStack(BackupOperationOrBuilder operation, Task task) {
    return BackupOperations.holdsStack(operation) && Stack.of(task.getServiceAnnotations()).equals(operation.getStack());
  }

  /** The restore that a new version of the service would disturb. */
  public static Optional<BackupOperation> excluding(Service service, StoreView view) {
    if (view.unfiltered().find(Index.OPERATION_BY_SUBJECT, BackupOperations.ACTIVE).isEmpty()) {
      return Optional.empty();
    }
    return concerning(Stack.of(service.getSpec().getAnnotations()), Homes.namesOf(service, view.unfiltered()), view).stream()
        .filter(BackupOperations::excludesDeploys).findFirst();
  }

  /** Whether a run of the volume concerns a task that mounts this name. */
  public static boolean affects(String volume, String mounted) {
    return volume.equals(mounted) || (VolumeNames.isDirectory(volume) && VolumeNames.isDirectory(mounted)
        && !HostPaths.isSystem(VolumeNames.source(mounted)) && HostPaths.overlap(volume, mounted));
  }
}
