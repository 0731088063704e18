package io.swarmd.agent.worker;

import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentChange.AssignmentAction;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.Config;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TasksMessage;
import io.swarmd.api.VolumeAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * An assignment message, sorted by kind, so that it can be applied in the right order whatever its own order was (dispatch sheet,
 * 3.5.1).
 *
 * @param complete whether the message is a complete set, so that everything missing from it is removed
 * @param removedTasks ids; ignored in a complete message
 * @param attachedVolumes cluster volumes to mount
 * @param removedVolumes those to unmount, also in a complete message
 */
public record Assigned(
    boolean complete,
    boolean withDependencies,
    List<Secret> secrets,
    List<String> removedSecrets,
    List<Config> configs,
    List<String> removedConfigs,
    List<Task> tasks,
    List<String> removedTasks,
    List<VolumeAssignment> attachedVolumes,
    List<VolumeAssignment> removedVolumes) {

  public static Assigned of(AssignmentsMessage message) {
    List<Secret> secrets = new ArrayList<>();
    List<String> removedSecrets = new ArrayList<>();
    List<Config> configs = new ArrayList<>();
    List<String> removedConfigs = new ArrayList<>();
    List<Task> tasks = new ArrayList<>();
    List<String> removedTasks = new ArrayList<>();
    List<VolumeAssignment> volumes = new ArrayList<>();
    List<VolumeAssignment> removedVolumes = new ArrayList<>();
    for (AssignmentChange change : message.getChangesList()) {
      boolean update = change.getAction() == AssignmentAction.UPDATE;
      switch (change.getAssignment().getItemCase()) {
        case SECRET -> sort(update, change.getAssignment().getSecret(), Secret::getId, secrets, removedSecrets);
        case CONFIG -> sort(update, change.getAssignment().getConfig(), Config::getId, configs, removedConfigs);
        case TASK -> sort(update, change.getAssignment().getTask(), Task::getId, tasks, removedTasks);
        case VOLUME -> (update ? volumes : removedVolumes).add(change.getAssignment().getVolume());
        case ITEM_NOT_SET -> { } // a kind that a later version added; this agent cannot use it
      }
    }
    boolean complete = message.getType() == AssignmentsMessage.Type.COMPLETE;
    return new Assigned(
        complete, true, secrets, removedSecrets, configs, removedConfigs, tasks, removedTasks, volumes, removedVolumes);
  }

  /** Converts the older form: all tasks, and nothing about other objects. */
  public static Assigned of(TasksMessage message) {
    return new Assigned(
        true, false, List.of(), List.of(), List.of(), List.of(), message.getTasksList(), List.of(), List.of(), List.of());
  }

  /** An assignment without tasks. */
  public static Assigned none() {
    return of(AssignmentsMessage.newBuilder().setType(AssignmentsMessage.Type.COMPLETE).build());
  }

  private static <T> void sort(
      boolean update, T item, Function<T, String> id, List<T> updated, List<String> removed) {
    if (update) {
      updated.add(item);
    } else {
      removed.add(id.apply(item));
    }
  }
}
