package io.swarmd.leader.homes;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.controlapi.home.VolumeNodes;
import io.swarmd.model.sticky.VolumeChecks;
import io.swarmd.model.sticky.VolumeHome;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.home.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Confirms the homes of volumes: has the node of a new one stamp its volume, and verifies those of a restored swarm against all
 * nodes (docs/reference/orchestration/volume-identity.md). The keys are volume names.
 */
final class HomeConfirmation extends Reconciler<String> {
  static final String NAME = "volume-identities";

  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofSeconds(15));
  private static final Duration RETRY = Duration.ofSeconds(10);
  /** While a task waits. */
  private static final Duration QUICK_RETRY = Duration.ofSeconds(1);
  private static final int MAX_OBSTACLE_LENGTH = 1000;

  /** @param home a response counts only for this version */
  private record Query(Resource home, AsyncCall<Map<String, NodeVolumes>> call) {}

  private final VolumeNodes nodes;
  private final Map<String, Query> queries = new HashMap<>();
  private final Set<String> unconfirmed = new LinkedHashSet<>();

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
      case Task task -> isPrepared(task) && !Homes.of(task, after).stream().allMatch(VolumeHome::isConfirmed);
      case Resource resource -> resource.getKind().equals(VolumeHome.KIND);
      case Node node -> !(change instanceof Change.Updated<?> updated) || canBeAsked((Node) updated.old()) != canBeAsked(node);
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
    Homes.all(view).forEach(home -> enqueue(home.name()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      switch (change.object()) {
        case Task task -> Homes.mountedBy(task).forEach(this::enqueue);
        case Resource resource -> VolumeHome.of(resource).map(VolumeHome::name).ifPresent(this::enqueue);
        default -> unconfirmed.forEach(this::enqueue);
      }
    }
  }

  @Override
  protected void reconcile(String name, StoreView view, Instant now) {
    Optional<Resource> stored = view.get(Table.RESOURCE, VolumeHome.id(name));
    if (queries.containsKey(name) && !stored.equals(Optional.of(queries.get(name).home()))) {
      queries.remove(name).call().cancel();
    }
    Optional<VolumeHome> home = stored.flatMap(VolumeHome::of).filter(HomeConfirmation::needsConfirmation);
    if (home.isEmpty()) {
      unconfirmed.remove(name);
      return;
    }
    unconfirmed.add(name);
    if (!queries.containsKey(name)) {
      ask(home.get(), stored.get(), view, now);
    } else if (!queries.get(name).call().isRunning()) {
      Map<String, NodeVolumes> responses = queries.remove(name).call().result().orElseThrow().fold(all -> all, _ -> Map.of());
      VolumeHome next = isNew(home.get()) ? adopted(home.get(), responses, view, now)
          : verified(home.get(), responses, view, now);
      if (!next.equals(home.get())) {
        write(name, new Unit(name, Records.putting(view, Table.RESOURCE, next.resource(stored))));
      }
    }
  }

  /** A copy that is under way would lack the stamp, so such a volume is stamped where it ends up. */
  private static boolean needsConfirmation(VolumeHome home) {
    return !home.isConfirmed() && !home.isForgotten() && !VolumeNames.isDirectory(home.name())
        && (home.carrier().isEmpty() || !isNew(home));
  }

  private static boolean isNew(VolumeHome home) {
    return home.data().state() == VolumeClaim.State.NEW;
  }

  private void ask(VolumeHome home, Resource stored, StoreView view, Instant now) {
    if (view.get(Table.NODE, home.nodeId()).filter(HomeConfirmation::canBeAsked).isEmpty()) {
      return;
    }
    List<String> asked = isNew(home) ? List.of(home.nodeId())
        : view.all(Table.NODE).stream().filter(HomeConfirmation::canBeAsked).map(Node::getId).toList();
    LocalVolumesCall request = LocalVolumesCall.newBuilder().addNames(home.name())
        .setAdoptGeneration(isNew(home) ? home.data().generation() + 1 : 0).build();
    Query query = new Query(stored, newCall(home.name(), NODE_CALL));
    queries.put(home.name(), query);
    query.call().start(now, () -> nodes.query(asked, request));
  }

  private VolumeHome adopted(VolumeHome home, Map<String, NodeVolumes> responses, StoreView view, Instant now) {
    VolumeCopy copy = RestoredHomes.copy(home.nodeId(), responses);
    if (copy.hasStamp()) {
      return home.confirmed(copy.getStamp());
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
    return !home.data().obstacle().isEmpty() ? home
        : blocked(home, home.nodeName() + " cannot record the identity of volume " + home.name() + ": " + error);
  }

  private VolumeHome verified(VolumeHome home, Map<String, NodeVolumes> responses, StoreView view, Instant now) {
    enqueueAt(home.name(), now.plus(RETRY));
    return RestoredHomes.doubt(home, VolumeNodes.withEngines(view).stream().filter(VolumeChecks::areMadeBy).toList(), responses)
        .map(doubt -> blocked(home, doubt)).orElseGet(() -> home.with(home.data().verified()));
  }

  private static VolumeHome blocked(VolumeHome home, String reason) {
    return home.with(home.data().blockedBy(reason.substring(0, Math.min(reason.length(), MAX_OBSTACLE_LENGTH))));
  }
}
