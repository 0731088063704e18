package io.swarmd.web.live;

import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Object;
import io.swarmd.api.Resources;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.model.access.Rights;
import io.swarmd.model.resource.Available;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.task.TaskStates;
import io.swarmd.web.entry.NamedEntry;
import io.swarmd.web.entry.NetworkEntry;
import io.swarmd.web.entry.NodeEntry;
import io.swarmd.web.entry.ServiceEntry;
import io.swarmd.web.entry.SwarmEvent;
import io.swarmd.web.entry.TaskEntry;
import io.swarmd.web.entry.VolumeEntry;
import io.swarmd.web.live.LiveItems.Kind;
import io.swarmd.web.live.LiveState.Reservations.Reserved;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Updates the items that browsers see when objects of the swarm change. Not thread-safe. */
final class LiveState {

  private final LiveItems items;
  private final Rights rights;
  private final LatestEvents latest;
  private final RouteSecretUsers routeSecrets = new RouteSecretUsers();
  private final History history = new History();
  private final Reservations reservations = new Reservations();
  private final Map<String, Node> nodes = new HashMap<>();
  /** The kind of each known object, by id. */
  private final Map<String, Kind> known = new HashMap<>();

  LiveState(LiveItems items, Rights rights) {
    this.rights = rights;
    this.items = items;
    this.latest = new LatestEvents(items);
  }

  History history() {
    return history;
  }

  /** Replaces all objects. */
  void replaceAll(List<Object> objects) {
    Map<String, Kind> before = Map.copyOf(known);
    Set<String> touched = new HashSet<>();
    known.clear();
    objects.forEach(object -> put(object, touched));
    before.forEach((id, kind) -> {
      if (!known.containsKey(id)) {
        remove(kind, id, touched);
      }
    });
    updateNodes(touched);
  }

  /** Applies the changes of one transaction. */
  void applyChanges(List<WatchMessage.Event> changes, Instant now) {
    Set<String> touched = new HashSet<>();
    for (WatchMessage.Event change : changes) {
      if (change.getAction() == WatchActionKind.WATCH_ACTION_REMOVE) {
        remove(change.getObject(), touched, now);
      } else {
        put(change.getObject(), touched);
      }
    }
    updateNodes(touched);
  }

  void newLeader(Node node, Instant now) {
    latest.add(SwarmEvent.newLeader(node, now));
  }

  private void put(Object object, Set<String> touched) {
    switch (object.getObjectCase()) {
      case NODE -> put(object.getNode(), touched);
      case SERVICE -> {
        Service service = object.getService();
        put(service);
        SwarmEvent.of(service).forEach(latest::add);
      }
      case TASK -> put(object.getTask(), touched);
      case NETWORK -> {
        Network network = object.getNetwork();
        put(Kind.NETWORKS, network.getId(), NetworkEntry.of(network));
      }
      case SECRET -> put(object.getSecret());
      case CONFIG -> {
        Config config = object.getConfig();
        put(Kind.CONFIGS, config.getId(), NamedEntry.of(config.getSpec().getAnnotations(), config.getMeta()));
      }
      case VOLUME -> {
        Volume volume = object.getVolume();
        put(Kind.VOLUMES, volume.getId(), VolumeEntry.of(volume, this::nodeName));
      }
      default -> { /* not shown */ }
    }
  }

  private String nodeName(String id) {
    return Optional.ofNullable(nodes.get(id)).map(NodeEntry::name).orElse(id);
  }

  private void put(Kind kind, String id, String json) {
    known.put(id, kind);
    items.put(kind, id, json);
  }

  private void put(Service service) {
    put(Kind.SERVICES, service.getId(),
        ServiceEntry.of(service, !rights.owns(service.getSpec().getAnnotations()), routeSecrets.put(service)));
  }

  private void put(Secret secret) {
    if (!InternalSecrets.is(secret)) {
      put(Kind.SECRETS, secret.getId(), NamedEntry.of(secret.getSpec().getAnnotations(), secret.getMeta()));
      routeSecrets.put(secret).stream().filter(user -> known.containsKey(user.getId())).forEach(this::put);
    }
  }

  private void put(Node node, Set<String> touched) {
    Node before = nodes.put(node.getId(), node);
    known.put(node.getId(), Kind.NODES);
    touched.add(node.getId());
    SwarmEvent.of(node).forEach(latest::add);
    if (before != null) {
      SwarmEvent.between(before, node).forEach(latest::add);
    }
  }

  private void put(Task task, Set<String> touched) {
    known.put(task.getId(), Kind.TASKS);
    reservations.applyChanges(task, touched);
    history.update(task);
    if (TaskEntry.isPast(task)) {
      items.remove(Kind.TASKS, task.getId());
    } else {
      items.put(Kind.TASKS, task.getId(), TaskEntry.of(task));
    }
    SwarmEvent.of(task).ifPresent(latest::add);
  }

  private void remove(Object object, Set<String> touched, Instant now) {
    switch (object.getObjectCase()) {
      case NODE -> {
        latest.add(SwarmEvent.removed(object.getNode(), now));
        remove(Kind.NODES, object.getNode().getId(), touched);
      }
      case SERVICE -> {
        latest.add(SwarmEvent.removed(object.getService(), now));
        remove(Kind.SERVICES, object.getService().getId(), touched);
      }
      case TASK -> remove(Kind.TASKS, object.getTask().getId(), touched);
      case NETWORK -> remove(Kind.NETWORKS, object.getNetwork().getId(), touched);
      case SECRET -> remove(Kind.SECRETS, object.getSecret().getId(), touched);
      case CONFIG -> remove(Kind.CONFIGS, object.getConfig().getId(), touched);
      case VOLUME -> remove(Kind.VOLUMES, object.getVolume().getId(), touched);
      default -> { /* not shown */ }
    }
  }

  private void remove(Kind kind, String id, Set<String> touched) {
    known.remove(id);
    routeSecrets.remove(kind, id);
    items.remove(kind, id);
    if (kind == Kind.NODES) {
      nodes.remove(id);
    } else if (kind == Kind.TASKS) {
      reservations.remove(id, touched);
      history.remove(id);
    }
  }

  /** Updates the sums of nodes whose tasks changed, once per node. */
  private void updateNodes(Set<String> touched) {
    for (String id : touched) {
      Node node = nodes.get(id);
      if (node != null) {
        Reserved reserved = reservations.on(id);
        items.put(Kind.NODES, id, NodeEntry.of(node, reserved.nanoCpus(), reserved.memoryBytes()));
      }
    }
  }

  /** Keeps the latest events. Not thread-safe. */
  private static final class LatestEvents {

    static final int MAX = 200;

    private final LiveItems items;
    private final TreeSet<SwarmEvent> latest =
        new TreeSet<>(Comparator.comparingLong(SwarmEvent::at).thenComparing(SwarmEvent::key));
    private final Map<String, SwarmEvent> byKey = new HashMap<>();

    LatestEvents(LiveItems items) {
      this.items = items;
    }

    /** Adds an event; one without a time is ignored. */
    void add(SwarmEvent event) {
      if (event.at() <= 0 || latest.size() >= MAX && event.at() < latest.getFirst().at()) {
        return;
      }
      SwarmEvent before = byKey.put(event.key(), event);
      if (before != null) {
        latest.remove(before);
      }
      latest.add(event);
      items.put(Kind.EVENTS, event.key(), event.json());
      if (latest.size() > MAX) {
        SwarmEvent oldest = latest.pollFirst();
        byKey.remove(oldest.key());
        items.remove(Kind.EVENTS, oldest.key());
      }
    }
  }

  /** Sums up the reservations of tasks by node. Not thread-safe. */
  static final class Reservations {

    record Reserved(String node, long nanoCpus, long memoryBytes) {}

    private final Map<String, Reserved> byTask = new HashMap<>();
    private final Map<String, Reserved> byNode = new HashMap<>();

    /** Updates the sums for a task, and adds the nodes whose sum changed to {@code touched}. */
    void applyChanges(Task task, Set<String> touched) {
      Resources asked = Available.reservedBy(task.getSpec());
      Reserved now = new Reserved(task.getNodeId(), asked.getNanoCpus(), asked.getMemoryBytes());
      Reserved before = TaskStates.onAgent(task) && Available.asksForAny(asked)
          ? byTask.put(task.getId(), now) : byTask.remove(task.getId());
      if (!now.equals(before) || !byTask.containsKey(task.getId())) {
        add(before, -1, touched);
        add(byTask.get(task.getId()), 1, touched);
      }
    }

    void remove(String taskId, Set<String> touched) {
      add(byTask.remove(taskId), -1, touched);
    }

    private void add(Reserved reserved, int times, Set<String> touched) {
      if (reserved != null) {
        byNode.merge(reserved.node, new Reserved(reserved.node, times * reserved.nanoCpus, times * reserved.memoryBytes),
            (sum, more) -> new Reserved(sum.node, sum.nanoCpus + more.nanoCpus, sum.memoryBytes + more.memoryBytes));
        touched.add(reserved.node);
      }
    }

    Reserved on(String nodeId) {
      return byNode.getOrDefault(nodeId, new Reserved(nodeId, 0, 0));
    }
  }
}
