package io.swarmd.leader.data;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.model.data.AnonymousVolume;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives a home to the data of every service, whichever client or release has created it (docs/reference/orchestration/homes.md).
 * The scheduler places no task with data before that. The keys are the names of services.
 */
final class HomeCreation extends Reconciler<String> {

  static final String NAME = "home-creation";

  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofSeconds(15));
  /** After that, a node that fails to respond counts as one that is down. */
  private static final int MAX_ATTEMPTS = 2;
  private static final int MAX_QUERIES = 8;

  private record Query(LocalVolumesCall question, int attempt, AsyncCall<Map<String, NodeVolumes>> call) {}

  private final VolumeNodes nodes;
  private final Map<String, Query> queries = new HashMap<>();
  private final Set<String> awaitingNodes = new LinkedHashSet<>();
  /** The services that wait for another query to end. */
  private final SequencedSet<String> awaitingTurn = new LinkedHashSet<>();

  HomeCreation(VolumeNodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.RESOURCE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return switch (change.object()) {
      case Task task -> mayLackHome(task, change, after);
      case Service service -> !(change instanceof Change.Created<?>) && (change.wasOrIs(Service.class, HomeCreation::mayHaveData)
          || !Homes.ownedBy(Table.SERVICE.objectName(service), after).isEmpty());
      case Resource resource -> resource.getKind().equals(Home.KIND);
      case Node node -> !(change instanceof Change.Updated<?> updated)
          || isConnecting((Node) updated.old()) != isConnecting(node);
      default -> false;
    };
  }

  private static boolean mayHaveData(Service service) {
    return Sticky.isOn(service.getSpec()) || !VolumeWriter.mounts(service.getSpec()).isEmpty();
  }

  private static boolean mayLackHome(Task task, Change<?> change, StoreView view) {
    boolean isNews = switch (change) {
      case Change.Created<?> _ -> true;
      case Change.Updated<?> updated -> updated.old() instanceof Task old
          && (TaskStates.terminal(old) != TaskStates.terminal(task) || !AnonymousVolume.of(old).equals(AnonymousVolume.of(task)));
      case Change.Deleted<?> _ -> false;
    };
    return isNews && view.get(Table.SERVICE, task.getServiceId())
        .filter(service -> MissingHome.isPossible(task, service.getSpec())).isPresent();
  }

  /** As all nodes are after a change of the leader. */
  private static boolean isConnecting(Node node) {
    return VolumeChecks.areMadeBy(node) && node.getStatus().getState() != NodeStatus.State.READY && !NodeFitness.down(node);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    queries.values().forEach(query -> query.call().cancel());
    queries.clear();
    awaitingNodes.clear();
    awaitingTurn.clear();
    view.all(Table.TASK).stream().filter(task -> mayLackHome(task, new Change.Created<>(Table.TASK, task), view))
        .forEach(task -> enqueue(task.getServiceAnnotations().getName()));
    Homes.records(view).forEach(home -> Replica.in(home.name()).ifPresent(replica -> enqueue(replica.service())));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (!isWokenBy(change, after)) {
      return;
    }
    switch (change.object()) {
      case Task task -> enqueue(task.getServiceAnnotations().getName());
      case Service service -> enqueue(Table.SERVICE.objectName(service));
      case Resource resource -> Home.of(resource).ifPresent(home -> enqueueUsers(home, after));
      default -> enqueueWaiting();
    }
  }

  private void enqueueUsers(Home home, StoreView view) {
    Replica.in(home.name()).ifPresentOrElse(replica -> enqueue(replica.service()),
        () -> view.find(Index.SERVICE_BY_MOUNT, VolumeNames.source(home.name()))
            .forEach(service -> enqueue(Table.SERVICE.objectName(service))));
  }

  private void enqueueWaiting() {
    awaitingNodes.forEach(this::enqueue);
    awaitingNodes.clear();
  }

  @Override
  protected void reconcile(String name, StoreView view, Instant now) {
    search(name, view, now);
    if (queries.size() < MAX_QUERIES && !awaitingTurn.isEmpty()) {
      enqueue(awaitingTurn.removeFirst());
    }
  }

  private void search(String name, StoreView view, Instant now) {
    Optional<Service> service = view.byName(Table.SERVICE, name).stream().findFirst();
    if (service.isEmpty()) {
      end(name);
      delete(name, Homes.ownedBy(name, view).stream().filter(home -> home.isExemption() || !home.hasFiles()).toList(), view);
      return;
    }
    HomeSearch search = new HomeSearch(service.get(), view);
    delete(name, search.obsolete(), view);
    if (search.isComplete()) {
      end(name);
      return;
    }
    Optional<Map<String, NodeVolumes>> responses =
        search.question().map(question -> ask(name, question, view, now)).orElse(Optional.of(Map.of()));
    if (responses.isPresent()) {
      end(name);
      search.decide(responses.get()).forEach(homes -> write(name, creating(homes, service.get(), view)));
    }
  }

  /** Empty until the nodes have responded. */
  private Optional<Map<String, NodeVolumes>> ask(String name, LocalVolumesCall question, StoreView view, Instant now) {
    List<Node> stamping = view.all(Table.NODE).stream().filter(VolumeChecks::areMadeBy).toList();
    List<String> asked = stamping.stream().filter(node -> !NodeFitness.down(node)).map(Node::getId).toList();
    if (asked.isEmpty()) {
      return Optional.of(Map.of());
    }
    Query last = queries.get(name);
    if (stamping.stream().anyMatch(HomeCreation::isConnecting)) {
      awaitingNodes.add(name);
      return Optional.empty();
    }
    if (last == null && queries.size() >= MAX_QUERIES) {
      awaitingTurn.add(name);
      return Optional.empty();
    }
    boolean isSame = last != null && last.question().equals(question);
    if (isSame && !last.call().isReady()) {
      return Optional.empty();
    }
    if (isSame) {
      Map<String, NodeVolumes> responses = last.call().result().orElseThrow().fold(all -> all, _ -> Map.of());
      boolean isWhole = !responses.isEmpty() && responses.values().stream().allMatch(response -> response.getError().isEmpty());
      if (isWhole || last.attempt() == MAX_ATTEMPTS) {
        return Optional.of(responses);
      }
    }
    Query query = new Query(question, isSame ? last.attempt() + 1 : 1, last == null ? newCall(name, NODE_CALL) : last.call());
    queries.put(name, query);
    query.call().start(now, () -> nodes.query(asked, question));
    return Optional.empty();
  }

  private void end(String name) {
    Query ended = queries.remove(name);
    if (ended != null) {
      ended.call().cancel();
    }
  }

  /** A deploy, a user or the search for another service may have been faster. */
  private static Unit creating(List<Home> homes, Service service, StoreView view) {
    boolean hasKind = view.get(Table.EXTENSION, Home.KIND).isPresent();
    List<Optional<Home>> shared = homes.stream().map(home -> Homes.named(home.localName(), view)).toList();
    Unit.Write unchanged = new Unit.Require("the data still has no home", head ->
        head.get(Table.EXTENSION, Home.KIND).isPresent() == hasKind
            && head.get(Table.SERVICE, service.getId()).map(Service::getSpec).equals(Optional.of(service.getSpec()))
            && homes.stream().allMatch(home -> head.get(Table.RESOURCE, home.id()).isEmpty())
            && homes.stream().map(home -> Homes.named(home.localName(), head)).toList().equals(shared));
    Stream<Unit.Write> writes = homes.stream().flatMap(home -> Homes.putting(home, view).stream()).distinct();
    return new Unit(homes.getFirst().id(), Stream.concat(Stream.of(unchanged), writes).toList());
  }

  private void delete(String name, List<Home> homes, StoreView view) {
    homes.forEach(home -> write(name, new Unit(home.id(), Records.deleting(view, Table.RESOURCE, home.id()))));
  }
}
