package io.swarmd.dispatcher;

import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.dispatcher.assignment.NodeVolume;
import io.swarmd.dispatcher.assignment.TaskStream;
import io.swarmd.dispatcher.secret.DriverSecrets;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.model.data.Home;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends changed tasks and cluster volumes to the assignment streams of their nodes. The cost of a change does not depend on the
 * number of nodes. Runs on the dispatcher's loop.
 */
final class Assignments {

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final DriverSecrets secrets;
  private final Set<TaskStream> touched = new LinkedHashSet<>();
  private boolean flushPlanned;
  private StoreView view;

  Assignments(DispatcherContext context, NodeRegistry registry, DriverSecrets secrets) {
    this.context = context;
    this.registry = registry;
    this.secrets = secrets;
    this.view = context.store().view();
  }

  /** Opens a stream and sends all tasks of the node, except new ones that wait for a secret driver. */
  void open(NodeRecord record, TaskStream stream, StreamHandle handle) {
    try {
      begin(record, stream, handle);
    } catch (Refusal refused) {
      stream.end(refused);
    }
  }

  private void begin(NodeRecord record, TaskStream stream, StreamHandle handle) {
    if (handle.isCancelled()) {
      return;
    }
    if (registry.find(record.nodeId()).filter(record::equals).isEmpty()) {
      throw new Refusal(Refusal.Reason.SESSION_INVALID);
    }
    record.add(stream);
    handle.bind(stream::flush, () -> {
      record.remove(stream);
      touched.remove(stream);
    });
    stream.setVolumes(NodeVolume.of(record.nodeId(), view), view);
    stream.open(tasksOf(record.nodeId()), view);
  }

  /** Sets the state that later calls use. */
  void advance(StoreView after) {
    view = after;
  }

  void changed(Change<Task> change) {
    Task task = change.object();
    switch (change) {
      case Change.Created<Task> created -> send(task);
      case Change.Updated<Task> updated -> {
        if (!updated.old().getNodeId().equals(task.getNodeId())) {
          toStreams(updated.old().getNodeId(), stream -> stream.remove(task.getId()));
        }
        send(task);
      }
      case Change.Deleted<Task> deleted -> {
        secrets.forget(task.getId());
        toStreams(task.getNodeId(), stream -> stream.remove(task.getId()));
      }
    }
  }

  /** Sends the state of a cluster volume to the nodes that have, or had, to do with it. */
  void volumeChanged(Change<Volume> change) {
    Stream<Volume> before = change instanceof Change.Updated<Volume> updated ? Stream.of(updated.old()) : Stream.empty();
    Stream.concat(before, Stream.of(change.object())).flatMap(volume -> volume.getPublishStatusList().stream())
        .map(VolumePublishStatus::getNodeId).distinct().filter(this::isWatched)
        .forEach(node -> toStreams(node, stream -> stream.setVolumes(NodeVolume.of(node, view), view)));
  }

  /** Sends the new claims to the tasks on a volume's former or present home. */
  void homeChanged(Home home) {
    Homes.tasksOn(home, view).forEach(this::send);
  }

  /** Sends a task to its node. A task that waits for secrets is sent as it is when they have arrived. */
  private void send(Task task) {
    secrets.forget(task);
    if (isWatched(task.getNodeId())) {
      view.get(Table.TASK, task.getId()).filter(this::isAdmitted)
          .ifPresent(now -> toStreams(now.getNodeId(), stream -> stream.put(now, view)));
    }
  }

  private boolean isAdmitted(Task task) {
    return secrets.admits(task, view, () -> view.get(Table.TASK, task.getId()).ifPresent(this::send));
  }

  private boolean isWatched(String nodeId) {
    return registry.find(nodeId).filter(record -> !record.taskStreams().isEmpty()).isPresent();
  }

  /** Updates all open streams to the given state after changes were missed. */
  void resync(StoreView now) {
    view = now;
    for (NodeRecord record : registry.all()) {
      if (!record.taskStreams().isEmpty()) {
        Collection<Task> tasks = tasksOf(record.nodeId());
        toStreams(record.nodeId(), stream -> {
          stream.replace(tasks, view);
          stream.setVolumes(NodeVolume.of(record.nodeId(), view), view);
        });
      }
    }
  }

  private Collection<Task> tasksOf(String nodeId) {
    return view.find(Index.TASK_BY_NODE, nodeId).stream().filter(this::isAdmitted).toList();
  }

  private void toStreams(String nodeId, Consumer<TaskStream> what) {
    registry.find(nodeId).ifPresent(record -> record.taskStreams().forEach(stream -> {
      what.accept(stream);
      touched.add(stream);
    }));
    planFlush();
  }

  /** Flushes after the change sets that have already arrived, so that they are sent together. */
  private void planFlush() {
    if (!flushPlanned && !touched.isEmpty()) {
      flushPlanned = true;
      context.loop().execute(() -> {
        flushPlanned = false;
        List<TaskStream> streams = new ArrayList<>(touched);
        touched.clear();
        streams.forEach(TaskStream::flush);
      });
    }
  }
}
