package io.swarmd.leader.data;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Confirms the homes of volumes: has the node of a new one stamp its volume, and verifies those of a restored swarm against all
 * nodes (docs/reference/orchestration/volume-identity.md).
 */
final class HomeConfirmation extends Reconciler<String> {
  static final String NAME = "volume-identities";

  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofSeconds(15));
  private static final Duration RETRY = Duration.ofSeconds(10);
  /** While a task waits. */
  private static final Duration QUICK_RETRY = Duration.ofSeconds(1);
  private static final int MAX_OBSTACLE_LENGTH = 1000;
  /** For the homes of one node. With hundreds at once, all would time out, and be repeated for ever. */
  private static final int MAX_QUERIES = 8;

  /** @param home a response counts only for this version */
  private record Query(Home home, String nodeId, AsyncCall<Map<String, NodeVolumes>> call) {}

  private final VolumeNodes nodes;
  private final Map<String, Query> queries = new HashMap<>();
  private final Set<String> unconfirmed = new LinkedHashSet<>();
  /** By node, the homes that wait for one of its queries to end. */
  private final Map<String, Set<String>> waiting = new HashMap<>();

  HomeConfirmation(VolumeNodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.TASK, Table.RESOURCE).lookingUp(Table.SERVICE, Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Task task -> (isPrepared(task) || VolumeChecks.blocks(task))
          && !Homes.of(task, after).stream().allMatch(Home::isConfirmed);
      case Resource resource -> Home.of(resource).isPresent();
      case Node node -> !(change instanceof Change.Updated<?> updated) || canBeAsked((Node) updated.old()) != canBeAsked(node)
          || ((Node) updated.old()).getDescription().getRelease() != node.getDescription().getRelease();
      default -> false;
    };
  }

  /** Its volumes exist then. */
  private static boolean isPrepared(Task task) {
    return task.getStatus().getState() == TaskState.READY || task.getStatus().getState() == TaskState.STARTING;
  }

  private static boolean canBeAsked(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY && VolumeChecks.areMadeBy(node);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    queries.values().forEach(query -> query.call().cancel());
    queries.clear();
    unconfirmed.clear();
    waiting.clear();
    enqueueAll(Homes.all(view));
  }

  private void enqueueAll(List<Home> volumes) {
    volumes.forEach(volume -> enqueue(volume.name()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      switch (change.object()) {
        case Task task -> enqueueAll(Homes.of(task, after));
        case Resource resource -> enqueueAll(Home.of(resource).stream().toList());
        default -> unconfirmed.forEach(this::enqueue);
      }
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    Optional<Home> found = Homes.named(key, view).filter(HomeConfirmation::isDue);
    if (queries.containsKey(key) && !found.equals(Optional.of(queries.get(key).home()))) {
      end(key).call().cancel();
    }
    if (found.isEmpty()) {
      unconfirmed.remove(key);
      return;
    }
    Home volume = found.get();
    unconfirmed.add(key);
    if (view.get(Table.NODE, volume.nodeId()).isEmpty() && !volume.data().obstacle().isEmpty()) {
      // Nothing would ever update its advice, which may be to start or remove that node.
      write(key, new Unit(volume.id(), Homes.putting(volume.with(blocked(volume, "")), view)));
    } else if (!queries.containsKey(key)) {
      ask(volume, view, now);
    } else if (!queries.get(key).call().isRunning()) {
      Map<String, NodeVolumes> responses = end(key).call().result().orElseThrow().fold(all -> all, _ -> Map.of());
      HomeData next = isNew(volume) ? adopted(volume, responses, view, now) : verified(volume, responses, view, now);
      if (!next.equals(volume.data())) {
        write(key, new Unit(volume.id(), Homes.putting(volume.with(next), view)));
      }
    }
  }

  /** A copy in progress would lack the stamp, so such a volume is stamped where it ends up. */
  private static boolean isDue(Home home) {
    return home.hasFiles() && !home.isForgotten() && !home.isConfirmed() && !(isNew(home) && !home.moveId().isEmpty());
  }

  private static boolean isNew(Home home) {
    return home.data().state() == VolumeClaim.State.NEW;
  }

  /** The homes that wait get their turn once half of the node's queries have ended. */
  private Query end(String key) {
    Query ended = queries.remove(key);
    if (waiting.containsKey(ended.nodeId()) && queriesOf(ended.nodeId()) <= MAX_QUERIES / 2) {
      waiting.remove(ended.nodeId()).forEach(this::enqueue);
    }
    return ended;
  }

  private long queriesOf(String nodeId) {
    return queries.values().stream().filter(query -> query.nodeId().equals(nodeId)).count();
  }

  private void ask(Home volume, StoreView view, Instant now) {
    String nodeId = volume.nodeId();
    if (view.get(Table.NODE, nodeId).filter(node -> canBeAsked(node) && VolumeChecks.areMadeFor(volume, node)).isEmpty()) {
      return;
    }
    if (queriesOf(nodeId) >= MAX_QUERIES) {
      waiting.computeIfAbsent(nodeId, _ -> new LinkedHashSet<>()).add(volume.name());
      return;
    }
    List<String> asked = isNew(volume) ? List.of(nodeId)
        : view.all(Table.NODE).stream().filter(HomeConfirmation::canBeAsked).map(Node::getId).toList();
    LocalVolumesCall request = LocalVolumesCall.newBuilder().addNames(volume.localName())
        .setAdoptGeneration(isNew(volume) ? volume.data().generation() + 1 : 0).build();
    Query query = new Query(volume, nodeId, newCall(volume.name(), NODE_CALL));
    queries.put(volume.name(), query);
    query.call().start(now, () -> nodes.query(asked, request));
  }

  private HomeData adopted(Home home, Map<String, NodeVolumes> responses, StoreView view, Instant now) {
    VolumeCopy copy = RestoredHomes.copy(home.nodeId(), responses);
    if (copy.hasStamp()) {
      return HomeData.confirmed(copy.getStamp().getIdentity(), copy.getStamp().getGeneration());
    }
    String error = responses.containsKey(home.nodeId()) ? responses.get(home.nodeId()).getError() : "it does not respond";
    boolean taskWaits = Homes.tasksOn(home, view).stream().anyMatch(HomeConfirmation::isPrepared);
    if (taskWaits || !error.isEmpty()) {
      enqueueAt(home.name(), now.plus(taskWaits ? QUICK_RETRY : RETRY));
    }
    if (!taskWaits || error.isEmpty()) {
      return blocked(home, "");
    }
    // The first reason stays: each write starts another attempt at once, and reasons may differ.
    return !home.data().obstacle().isEmpty() ? home.data()
        : blocked(home, home.nodeName() + " cannot record the identity of " + home.contents() + ": " + error);
  }

  private HomeData verified(Home volume, Map<String, NodeVolumes> responses, StoreView view, Instant now) {
    enqueueAt(volume.name(), now.plus(RETRY));
    List<Node> stamping = VolumeNodes.withEngines(view).stream().filter(VolumeChecks::areMadeBy).toList();
    Set<String> unrelated = Homes.all(view).stream().filter(other -> !other.name().equals(volume.name()))
        .map(other -> other.data().identity()).filter(identity -> !identity.equals(volume.data().identity()))
        .collect(Collectors.toSet());
    return RestoredHomes.doubt(volume.claim(), stamping, responses, unrelated).map(doubt -> blocked(volume, doubt))
        .orElseGet(volume.data()::verified);
  }

  private static HomeData blocked(Home volume, String reason) {
    return volume.data().blockedBy(reason.substring(0, Math.min(reason.length(), MAX_OBSTACLE_LENGTH)));
  }
}
