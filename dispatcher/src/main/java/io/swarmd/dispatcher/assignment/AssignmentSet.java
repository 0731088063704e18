package io.swarmd.dispatcher.assignment;

import io.swarmd.api.Assignment;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentChange.AssignmentAction;
import io.swarmd.api.Config;
import io.swarmd.api.Node;
import io.swarmd.api.ResourceReference;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumePublishStatus.State;
import io.swarmd.api.v1.TaskLoss;
import io.swarmd.dispatcher.secret.ProvidedSecrets;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.task.DockerSocketMount;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.NewDirectories;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks what a node has received and what it must still receive (dispatch sheet, 2.2 and 2.3). Several changes of an object
 * become one, so the size is limited by the node's tasks and their dependencies. A dependency is sent before the task that needs
 * it.
 */
final class AssignmentSet {

  /** Identifies an object by kind and id. */
  private record Item(Class<?> kind, String id) {}

  private final ProvidedSecrets provided;
  private final NodeTasks tasks = new NodeTasks();
  /** The volumes that the node has received, or has to give back, by id. */
  private final Map<String, NodeVolume> volumes = new HashMap<>();
  private final DependencyUses dependencies = new DependencyUses();
  private final Map<Item, AssignmentChange> changes = new LinkedHashMap<>();

  AssignmentSet(ProvidedSecrets provided) {
    this.provided = provided;
  }

  /** Adds or updates a task; its dependencies are read from the view. */
  void put(Task stored, StoreView view) {
    Task task = Drill.withIsolation(Homes.withClaims(TaskStates.withLoss(stored, TaskLoss.NOT_LOST), view), view);
    if (!TaskContent.atLeast(task, TaskState.ASSIGNED)) {
      return;
    }
    boolean isSent = !changes.containsKey(new Item(Task.class, task.getId()));
    if (isSent && tasks.isBeingPrepared(task) && isDockerEngine(task.getNodeId(), view)) {
      return;
    }
    boolean changed = tasks.put(task);
    if (TaskContent.above(task, TaskState.RUNNING)) {
      release(task.getId());
    } else {
      acquire(task.getId(), Dependency.of(task, provided), view);
    }
    if (changed) {
      Task complete = Homes.withAnonymousVolumes(NewDirectories.createdBy(task, view), view);
      Task sent = ResolvedImages.forNodes(withManagerSocket(complete, view));
      change(new Item(Task.class, task.getId()), AssignmentAction.UPDATE,
          Assignment.newBuilder().setTask(ClusterLogins.addTo(sent, view)).build());
    }
  }

  /**
   * Whether the node is a Docker Engine. An Engine that is preparing a task aborts this when the task changes, and may reject the
   * task. So it learns that the task may start only after it has reported it as prepared.
   */
  private static boolean isDockerEngine(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).filter(node -> NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE).isPresent();
  }

  /**
   * Replaces the mounted Docker socket by that of the manager on the same machine. The Docker Engine there is only a worker and
   * cannot manage the swarm.
   */
  private static Task withManagerSocket(Task task, StoreView view) {
    return !DockerSocketMount.isIn(task) ? task : view.get(Table.NODE, task.getNodeId()).filter(Node::getManagerBeside)
        .flatMap(engine -> view.get(Table.NODE, engine.getSwarmdBeside()))
        .map(manager -> DockerSocketMount.of(task, DockerSocketMount.socketOf(manager))).orElse(task);
  }

  /** Removes a task. */
  void remove(String taskId) {
    if (tasks.remove(taskId)) {
      release(taskId);
      change(new Item(Task.class, taskId), AssignmentAction.REMOVE,
          Assignment.newBuilder().setTask(Task.newBuilder().setId(taskId)).build());
    }
  }

  /** Replaces all tasks, after changes were missed. */
  void replace(Collection<Task> now, StoreView view) {
    Set<String> ids = new HashSet<>();
    for (Task task : now) {
      ids.add(task.getId());
      put(task, view);
    }
    tasks.without(ids).forEach(this::remove);
  }

  /**
   * Takes over the states of all cluster volumes of the node. A volume is sent when it is attached to the node. When the node has
   * to give it back, it is sent once more, with everything, as the node may have forgotten it. Its secrets are removed last.
   */
  void setVolumes(Collection<NodeVolume> now, StoreView view) {
    Set<String> ids = new HashSet<>();
    for (NodeVolume volume : now) {
      VolumeAssignment assignment = volume.assignment();
      if (volume.state() != State.PUBLISHED && volume.state() != State.PENDING_NODE_UNPUBLISH) {
        continue;
      }
      ids.add(assignment.getId());
      if (volume.equals(volumes.put(assignment.getId(), volume))) {
        continue;
      }
      if (volume.state() == State.PUBLISHED) {
        acquire(assignment.getId(), Dependency.of(assignment), view);
      }
      change(volume, volume.state() == State.PUBLISHED ? AssignmentAction.UPDATE : AssignmentAction.REMOVE);
    }
    volumes.values().stream().filter(volume -> !ids.contains(volume.assignment().getId())).toList().forEach(this::forget);
  }

  /** A volume that was attached until now was removed by force. */
  private void forget(NodeVolume volume) {
    if (volume.state() == State.PUBLISHED) {
      change(volume, AssignmentAction.REMOVE);
    }
    volumes.remove(volume.assignment().getId());
    release(volume.assignment().getId());
  }

  private void change(NodeVolume volume, AssignmentAction action) {
    change(new Item(Volume.class, volume.assignment().getId()), action,
        Assignment.newBuilder().setVolume(volume.assignment()).build());
  }

  int waiting() {
    return changes.size();
  }

  /** Takes the oldest waiting changes, up to the limit. */
  List<AssignmentChange> take(int limit) {
    List<AssignmentChange> taken = new ArrayList<>(Math.min(limit, changes.size()));
    Iterator<AssignmentChange> waiting = changes.values().iterator();
    while (waiting.hasNext() && taken.size() < limit) {
      taken.add(waiting.next());
      waiting.remove();
    }
    return taken;
  }

  private void acquire(String user, Set<Dependency> needed, StoreView view) {
    dependencies.acquire(user, needed).forEach(dependency -> dependency.resolve(view, user, provided)
        .ifPresent(object -> change(item(dependency), AssignmentAction.UPDATE, object)));
  }

  private void release(String user) {
    dependencies.release(user).forEach(
        dependency -> change(item(dependency), AssignmentAction.REMOVE, dependency.removal()));
  }

  private void change(Item item, AssignmentAction action, Assignment object) {
    changes.remove(item);
    changes.put(item, AssignmentChange.newBuilder().setAction(action).setAssignment(object).build());
  }

  private static Item item(Dependency dependency) {
    return new Item(dependency.getClass(), dependency.id());
  }

  /**
   * Counts which tasks and volumes of a node use which secrets and configs. Each is sent with its first user and removed after
   * the last.
   */
  private static final class DependencyUses {

    private final Map<Dependency, Set<String>> users = new HashMap<>();
    private final Map<String, Set<Dependency>> uses = new HashMap<>();

    /** Adds the dependencies of a user. Returns those that no other uses. */
    List<Dependency> acquire(String user, Set<Dependency> needed) {
      // The value from a driver may come after its task, when the leader has changed.
      Set<Dependency> before = needed.isEmpty() ? null : uses.putIfAbsent(user, needed);
      if (before != null) {
        return needed.stream().filter(dependency -> dependency instanceof Dependency.OwnSecretUse && before.add(dependency))
            .map(own -> {
              users.put(own, new HashSet<>(Set.of(user)));
              return own;
            }).toList();
      }
      List<Dependency> fresh = new ArrayList<>();
      for (Dependency dependency : needed) {
        Set<String> known = users.computeIfAbsent(dependency, ignored -> new HashSet<>());
        if (known.isEmpty()) {
          fresh.add(dependency);
        }
        known.add(user);
      }
      return fresh;
    }

    /** Removes the dependencies of a user. Returns those that are no longer used. */
    List<Dependency> release(String user) {
      List<Dependency> unused = new ArrayList<>();
      for (Dependency dependency : uses.getOrDefault(user, Set.of())) {
        Set<String> known = users.get(dependency);
        known.remove(user);
        if (known.isEmpty()) {
          users.remove(dependency);
          unused.add(dependency);
        }
      }
      uses.remove(user);
      return unused;
    }
  }

  /** An object that a task needs (dispatch sheet, 2.3). */
  private sealed interface Dependency {

    String id();

    /**
     * The object from the store, or with the value that a driver returned for the task. Empty if it is missing or has no value.
     */
    Optional<Assignment> resolve(StoreView view, String taskId, ProvidedSecrets provided);

    /** A message that removes the object; it contains only the id. */
    Assignment removal();

    record SecretUse(String id) implements Dependency {

      @Override
      public Optional<Assignment> resolve(StoreView view, String taskId, ProvidedSecrets provided) {
        return view.get(Table.SECRET, id)
            .filter(secret -> !secret.getSpec().hasDriver())
            .map(secret -> Assignment.newBuilder().setSecret(secret).build());
      }

      @Override
      public Assignment removal() {
        return Assignment.newBuilder().setSecret(Secret.newBuilder().setId(id)).build();
      }
    }

    /** A secret that its driver created for a single task. Secret id and task id together identify it. */
    record OwnSecretUse(String secretId, String taskId) implements Dependency {

      @Override
      public String id() {
        return secretId + "." + taskId;
      }

      @Override
      public Optional<Assignment> resolve(StoreView view, String user, ProvidedSecrets provided) {
        return view.get(Table.SECRET, secretId)
            .flatMap(secret -> provided.of(taskId, secretId).map(value -> value.as(secret, id())))
            .map(secret -> Assignment.newBuilder().setSecret(secret).build());
      }

      @Override
      public Assignment removal() {
        return Assignment.newBuilder().setSecret(Secret.newBuilder().setId(id())).build();
      }
    }

    record ConfigUse(String id) implements Dependency {

      @Override
      public Optional<Assignment> resolve(StoreView view, String taskId, ProvidedSecrets provided) {
        return view.get(Table.CONFIG, id).map(config -> Assignment.newBuilder().setConfig(config).build());
      }

      @Override
      public Assignment removal() {
        return Assignment.newBuilder().setConfig(Config.newBuilder().setId(id)).build();
      }
    }

    /** The distinct dependencies of a task. */
    static Set<Dependency> of(Task task, ProvidedSecrets provided) {
      Set<Dependency> found = new LinkedHashSet<>();
      for (ResourceReference reference : task.getSpec().getResourceReferencesList()) {
        switch (reference.getResourceType()) {
          case SECRET -> found.add(secret(reference.getResourceId(), task, provided));
          case CONFIG -> found.add(new ConfigUse(reference.getResourceId()));
          default -> { } // no other objects are sent
        }
      }
      var container = task.getSpec().getContainer();
      container.getSecretsList().forEach(secret -> found.add(secret(secret.getSecretId(), task, provided)));
      container.getConfigsList().forEach(config -> found.add(new ConfigUse(config.getConfigId())));
      return found;
    }

    /** The secrets for the driver. Those of secret drivers have no value here, as they are given to tasks. */
    static Set<Dependency> of(VolumeAssignment volume) {
      return volume.getSecretsList().stream().map(secret -> new SecretUse(secret.getSecret()))
          .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Dependency secret(String id, Task task, ProvidedSecrets provided) {
      // Also a value that may be reused: a new task must not get the old one, or that of another service.
      return provided.of(task.getId(), id).isPresent() ? new OwnSecretUse(id, task.getId()) : new SecretUse(id);
    }
  }
}
