package io.swarmd.leader.data;

import com.google.common.base.Ascii;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IncomingMove;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.MoveProgress;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.data.HomeChoice;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.LinkedHomes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves the data of drained nodes (docs/reference/orchestration/homes.md). Once the tasks have stopped, the target fetches a copy
 * of each linked home, and one write then changes the node of all. The keys are the ids of the source nodes.
 */
final class HomeMover extends Reconciler<String> {

  static final String NAME = "home-moves";

  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofSeconds(15));
  /** A node responds at once when its copy ends, and otherwise after a second. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(2);
  /** Each report is a write. */
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(5);
  /** A node sends no more at once. */
  private static final int MAX_COPIES = 2;
  private static final int MAX_PROGRESS_LENGTH = 1000;
  private static final int MEGABYTE = 1_000_000;

  /** The polling of one copy. */
  private static final class Copy {
    private final AsyncCall<NodeVolumes> call;
    private Instant nextPoll = Instant.MIN;
    private Instant nextReport;
    private MoveProgress progress = MoveProgress.getDefaultInstance();

    Copy(AsyncCall<NodeVolumes> call, Instant now) {
      this.call = call;
      this.nextReport = now.plus(FIRST_REPORT);
    }

    boolean isBusy() {
      return !progress.getDone() && progress.getError().isEmpty();
    }
  }

  private record Attempt(String home, String moveId) {
    static Attempt of(Home home) {
      return new Attempt(home.name(), home.moveId());
    }
  }

  private final VolumeNodes nodes;
  /** By source. */
  private final Map<String, Map<Attempt, Copy>> copies = new HashMap<>();

  HomeMover(VolumeNodes nodes) {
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
      case Node _ -> !(change instanceof Change.Updated<?>(var _, Node node, Node old)) || !state(old).equals(state(node));
      case Service _ -> change.wasOrIs(Service.class, service -> Sticky.of(service.getSpec()) == Sticky.MOVE);
      case Task task -> (TaskStates.terminal(task) || change instanceof Change.Deleted<?>) && isDrained(task.getNodeId(), after);
      case Resource resource -> Home.of(resource).filter(home -> isDrained(home.nodeId(), after)).isPresent();
      default -> false;
    };
  }

  private static List<Object> state(Node node) {
    return List.of(node.getSpec(), node.getStatus().getState(), Sticky.copies(node));
  }

  private static boolean isDrained(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).filter(NodeFitness::drained).isPresent();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    copies.values().forEach(own -> own.values().forEach(copy -> copy.call.cancel()));
    copies.clear();
    Homes.all(view).stream().filter(home -> !home.movesTo().isEmpty()).forEach(home -> enqueue(home.nodeId()));
    enqueueDrained(view);
  }

  private void enqueueDrained(StoreView view) {
    view.all(Table.NODE).stream().filter(NodeFitness::drained).forEach(node -> enqueue(node.getId()));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (!isWokenBy(change, after)) {
      return;
    }
    switch (change.object()) {
      case Task task -> enqueue(task.getNodeId());
      case Resource resource -> enqueue(Home.of(resource).orElseThrow().nodeId());
      default -> {
        enqueue(change.id());
        enqueueDrained(after);
      }
    }
  }

  @Override
  protected void reconcile(String sourceId, StoreView view, Instant now) {
    List<Home> homes = Homes.on(sourceId, view);
    Optional<Node> source = view.get(Table.NODE, sourceId);
    forgetEnded(sourceId, homes);
    if (source.filter(node -> !NodeFitness.drained(node)).isPresent()) {
      homes.stream().filter(home -> !home.movesTo().isEmpty()).forEach(home -> put(sourceId, List.of(home.movingTo("")), view));
      return;
    }
    boolean canSend = source.filter(node -> !NodeFitness.down(node) && Sticky.copies(node)).isPresent();
    HomeChoice choice = new HomeChoice(view);
    for (LinkedHomes linked : LinkedHomes.on(sourceId, view)) {
      String targetId = linked.homes().getFirst().movesTo();
      Optional<Node> target = view.get(Table.NODE, targetId).filter(node -> !NodeFitness.losesTasks(Optional.of(node)));
      if (target.isPresent() && linked.homes().stream().allMatch(home -> home.movesTo().equals(targetId))) {
        advance(sourceId, linked, target.get(), canSend, now);
      } else if (target.isPresent()) {
        put(sourceId, linked.homes().stream().map(home -> home.movingTo(targetId)).toList(), view);
      } else if (canSend && linked.moveByThemselves()) {
        linked.ownTarget(choice).ifPresentOrElse(
            node -> put(sourceId, linked.homes().stream().map(home -> home.movingTo(node.getId())).toList(), view),
            () -> enqueueAt(sourceId, now.plus(RETRY)));
      }
    }
  }

  private void forgetEnded(String sourceId, List<Home> homes) {
    Set<Attempt> current = homes.stream().map(Attempt::of).collect(Collectors.toSet());
    Map<Attempt, Copy> own = copies.getOrDefault(sourceId, new HashMap<>());
    own.forEach((attempt, copy) -> {
      if (!current.contains(attempt)) {
        copy.call.cancel();
      }
    });
    own.keySet().retainAll(current);
    if (own.isEmpty()) {
      copies.remove(sourceId);
    }
  }

  private void advance(String sourceId, LinkedHomes linked, Node target, boolean canSend, Instant now) {
    StoreView view = linked.view();
    if (linked.homes().stream().anyMatch(home -> home.moveId().isEmpty())) {
      if (canSend && linked.homes().stream().allMatch(home -> isQuiet(home, view))) {
        // A restored swarm counts its versions a second time.
        String moveId = Home.MOVE_PREFIX + view.version() + "-" + now.toEpochMilli();
        put(sourceId, linked.homes().stream().map(home -> home.copiedBy(moveId)).toList(), view);
      } else if (canSend) {
        enqueueAt(sourceId, now.plus(RETRY));
      }
      return;
    }
    List<Home> copied = linked.outermost();
    long done = copied.stream().filter(home -> poll(sourceId, home, linked, now)).count();
    if (done == copied.size()) {
      // The stamps of the others were not copied with their files.
      put(sourceId, linked.homes().stream()
          .map(home -> copied.contains(home) ? home.movedTo(target) : home.on(target).with(home.data().reset())).toList(), view);
    }
  }

  private static boolean isQuiet(Home home, StoreView view) {
    return Homes.tasksOn(home, view).isEmpty()
        && VolumeRuns.state(home.name(), view).filter(state -> VolumeBackup.isRestore(state.getRun())).isEmpty();
  }

  /** Returns whether the target has the whole copy. */
  private boolean poll(String sourceId, Home home, LinkedHomes linked, Instant now) {
    Map<Attempt, Copy> own = copies.computeIfAbsent(sourceId, _ -> new HashMap<>());
    if (!own.containsKey(Attempt.of(home)) && own.values().stream().filter(Copy::isBusy).count() >= MAX_COPIES) {
      enqueueAt(sourceId, now.plus(POLL_INTERVAL));
      return false;
    }
    Copy copy = own.computeIfAbsent(Attempt.of(home), _ -> new Copy(newCall(sourceId, NODE_CALL), now));
    if (copy.progress.getDone()) {
      return true;
    }
    if (now.isBefore(copy.nextPoll)) {
      enqueueAt(sourceId, copy.nextPoll);
    } else if (!copy.call.isRunning()) {
      copy.call.start(now, () -> nodes.query(List.of(home.movesTo()), request(home, linked))
          .thenApply(responses -> responses.get(home.movesTo())), (result, at) -> {
            copy.progress = result.fold(HomeMover::progressIn, _ -> failed("its new node does not respond"));
            copy.nextPoll = at.plus(copy.isBusy() ? POLL_INTERVAL : Duration.ofSeconds(1));
          });
    }
    report(sourceId, home, copy, linked.view(), now);
    return false;
  }

  private static LocalVolumesCall request(Home home, LinkedHomes linked) {
    IncomingMove.Builder move = IncomingMove.newBuilder().setHome(home.name()).setMoveId(home.moveId());
    linked.uses().stream().filter(use -> use.home().equals(home)).map(use -> use.mount().getVolumeOptions())
        .forEach(options -> move.putAllLabels(options.getLabelsMap()).putAllOptions(options.getDriverConfig().getOptionsMap()));
    return LocalVolumesCall.newBuilder().setReceive(move).build();
  }

  private static MoveProgress progressIn(NodeVolumes response) {
    if (response.hasMove()) {
      return response.getMove();
    }
    return failed(response.getError().isEmpty() ? "its new node needs an upgrade of swarmd" : response.getError());
  }

  private static MoveProgress failed(String reason) {
    return MoveProgress.newBuilder().setError(reason).build();
  }

  private void report(String sourceId, Home home, Copy copy, StoreView view, Instant now) {
    String text = copy.isBusy() ? copy.progress.getBytes() / MEGABYTE + " MB"
        : Ascii.truncate(copy.progress.getError(), MAX_PROGRESS_LENGTH, "...");
    if (!text.equals(home.progress()) && !now.isBefore(copy.nextReport)) {
      copy.nextReport = now.plus(REPORT_INTERVAL);
      put(sourceId, List.of(home.withProgress(text)), view);
    }
  }

  /** A task that was placed on the source meanwhile has changed its homes, so the write fails. */
  private void put(String sourceId, List<Home> homes, StoreView view) {
    write(sourceId, new Unit(homes.getFirst().id(), homes.stream().flatMap(home -> Homes.putting(home, view).stream()).toList()));
  }
}
