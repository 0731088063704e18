package io.swarmd.alerts;

import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.api.v1.WebhookState;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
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
import io.swarmd.store.group.ManagerGroup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the webhook when a problem opens or resolves. A notice is stored before it is sent and removed once the receiver
 * accepts it, so a new leader can resume. Without a webhook nothing wakes this loop.
 */
public final class WebhookLoop extends Reconciler<WebhookLoop.Key> {

  private static final Logger log = LoggerFactory.getLogger(WebhookLoop.class);

  /** A single crash and restart sends no alert. */
  private static final Duration OPEN_DELAY = Duration.ofSeconds(20);
  /** A service that keeps crashing has one problem, not many. */
  private static final Duration RESOLVE_DELAY = Duration.ofMinutes(1);
  /** Changes are batched for this long, so that one cause yields one message. Receivers also have rate limits. */
  private static final Duration BATCH_DELAY = Duration.ofSeconds(2);
  /** Unresponsive managers and overdue certificates cause no store change. */
  private static final Duration SWARM_PERIOD = Duration.ofSeconds(20);
  private static final CallPolicy DELIVERY =
      CallPolicy.withTimeout(Duration.ofMinutes(1)).retryAfter(Duration.ofSeconds(5), Duration.ofMinutes(5));
  /** Limits of the stored state. Further notices wait for capacity. */
  private static final int MAX_OPEN = 300;
  private static final int MAX_PENDING = 100;

  /** The kind of object to check. */
  enum Subject { NODE, SERVICE, VOLUME, SWARM, MESSAGES }

  record Key(Subject subject, String id) {}

  private static final Key SWARM = new Key(Subject.SWARM, "");
  private static final Key MESSAGES = new Key(Subject.MESSAGES, "");

  /** @param gone when the problem disappeared; empty while it persists */
  private record Seen(Problem problem, Instant first, Optional<Instant> gone) {}

  private record Response(WebhookSettings to, long lastNumber, Optional<String> error) {}

  private final WebhookSender sender;
  private final ManagerGroup managers;
  private final List<ManagerFeature> features;
  /** By the id of the problem. */
  private final Map<String, Seen> seen = new TreeMap<>();
  private final Map<Key, Set<String>> found = new HashMap<>();
  /** The nodes that lost tasks while they were down, until an alert about that outage is stored. */
  private final Set<String> unreportedOutages = new TreeSet<>();
  private final AsyncCall<Void> delivery = newCall(MESSAGES, DELIVERY);
  /** The last response, until it is stored. */
  private Optional<Response> response = Optional.empty();
  private Instant nextSend = Instant.MIN;
  private ServiceStatusCache services = new ServiceStatusCache();
  private boolean nodesChanged = true;

  public WebhookLoop(WebhookSender sender, ManagerGroup managers, List<ManagerFeature> features) {
    this.sender = sender;
    this.managers = managers;
    this.features = features;
  }

  @Override
  public String name() {
    return "webhook";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE, Table.SERVICE, Table.TASK, Table.VOLUME, Table.SECRET, Table.RESOURCE)
        .lookingUp(Table.NETWORK, Table.EXTENSION, Table.CONFIG, Table.CLUSTER);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.object() instanceof Secret ? change.id().startsWith(Webhook.PREFIX) : isEnabled(after);
  }

  private static boolean isEnabled(StoreView view) {
    return view.get(Table.SECRET, Webhook.SETTINGS).isPresent();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    services = new ServiceStatusCache();
    nodesChanged = true;
    seen.clear();
    found.clear();
    unreportedOutages.clear();
    nextSend = Instant.MIN;
    delivery.resetBackoff();
    if (isEnabled(view)) {
      // A new leader needs time to detect the open problems again.
      Webhook.state(view.get(Table.SECRET, Webhook.STATE).filter(stored -> !InternalRecord.isUnreadable(stored))).getOpenList()
          .forEach(open -> seen.put(open.getId(), new Seen(open, now, Optional.of(now))));
      view.all(Table.NODE).forEach(node -> enqueue(new Key(Subject.NODE, node.getId())));
      view.all(Table.SERVICE).forEach(service -> enqueue(new Key(Subject.SERVICE, service.getId())));
      view.all(Table.VOLUME).forEach(volume -> enqueue(new Key(Subject.VOLUME, volume.getId())));
      enqueue(SWARM);
      enqueue(MESSAGES);
    }
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (!isWokenBy(change, after)) {
      return;
    }
    Instant soon = now.plus(BATCH_DELAY);
    switch (change.object()) {
      case Task task -> {
        enqueueAt(new Key(Subject.SERVICE, task.getServiceId()), soon);
        if (isReplacedAfterNodeLoss(task, change, after)) {
          unreportedOutages.add(task.getNodeId());
          enqueueAt(MESSAGES, soon);
        }
      }
      case Service service -> enqueueAt(new Key(Subject.SERVICE, service.getId()), soon);
      case Volume volume -> enqueueAt(new Key(Subject.VOLUME, volume.getId()), soon);
      case Resource resource -> ExecRuns.serviceId(resource).ifPresent(id -> enqueueAt(new Key(Subject.SERVICE, id), soon));
      case Node node -> {
        nodesChanged = true;
        enqueueAt(new Key(Subject.NODE, node.getId()), soon);
        if (change.wasOrIs(Node.class, one -> NodeFitness.down(one) || one.getDescription().getConditionsCount() > 0)) {
          enqueueAt(MESSAGES, soon);
          after.find(Index.TASK_BY_NODE, node.getId())
              .forEach(task -> enqueueAt(new Key(Subject.SERVICE, task.getServiceId()), soon));
        }
      }
      case Secret secret when secret.getId().equals(Webhook.SETTINGS) -> restart(after, now);
      default -> enqueue(MESSAGES);
    }
  }

  private static boolean isReplacedAfterNodeLoss(Task task, Change<?> change, StoreView view) {
    return task.getDesiredState() == TaskState.SHUTDOWN
        && change.wasOrIs(Task.class, before -> before.getDesiredState() == TaskState.RUNNING)
        && (change.wasOrIs(Task.class, TaskStates::lost)
            || view.get(Table.NODE, task.getNodeId()).filter(NodeFitness::down).isPresent());
  }

  @Override
  protected void reconcile(Key key, StoreView view, Instant now) {
    if (!isEnabled(view)) {
      response = Optional.empty();
      return;
    }
    switch (key.subject()) {
      case NODE -> {
        StatusClock clock = new StatusClock(now);
        recordProblems(key, view.get(Table.NODE, key.id()).map(node -> SwarmStatuses.ofNode(node, view, clock)).stream(), now);
        clock.nextDeadline().ifPresent(deadline -> enqueueAt(key, deadline));
      }
      case SERVICE -> checkService(key, view, now);
      case VOLUME ->
          recordProblems(key, view.get(Table.VOLUME, key.id()).map(volume -> SwarmStatuses.ofVolume(volume, view)).stream(), now);
      case SWARM -> {
        recordProblems(key, Stream.concat(SwarmStatuses.ofFeatures(features, view, view, now),
            SwarmStatuses.betweenNodes(view, view, managers.members())), now);
        enqueueAt(SWARM, now.plus(SWARM_PERIOD));
      }
      case MESSAGES -> reconcileMessages(view, now);
    }
  }

  private void checkService(Key key, StoreView view, Instant now) {
    if (nodesChanged) {
      services.readNodes(view);
      nodesChanged = false;
    }
    Optional<ServiceStatusCache.Evaluation> evaluation = services.get(key.id(), view, now);
    recordProblems(key, evaluation.map(ServiceStatusCache.Evaluation::status).stream(), now);
    evaluation.flatMap(result -> result.clock().nextDeadline()).ifPresent(deadline -> enqueueAt(key, deadline));
  }

  private void recordProblems(Key key, Stream<ObjectStatus> statuses, Instant now) {
    Map<String, Problem> present = new HashMap<>();
    // Messages leave the swarm.
    SwarmStatuses.alerts(statuses.filter(StatusRules::isProblem).map(StatusRules::withoutOutput))
        .forEach(problem -> present.put(problem.getId(), problem));
    Set<String> before = found.getOrDefault(key, Set.of());
    before.stream().filter(id -> !present.containsKey(id))
        .forEach(id -> seen.computeIfPresent(id, (_, last) -> new Seen(last.problem(), last.first(), Optional.of(now))));
    boolean changed = !before.equals(present.keySet());
    for (Problem problem : present.values()) {
      Optional<Seen> known = Optional.ofNullable(seen.get(problem.getId())).filter(last -> isSameAlert(last.problem(), problem));
      seen.put(problem.getId(), new Seen(problem, known.map(Seen::first).orElse(now), Optional.empty()));
      changed |= known.isEmpty();
    }
    found.compute(key, (_, _) -> present.isEmpty() ? null : Set.copyOf(present.keySet()));
    if (changed) {
      enqueueAt(MESSAGES, now.plus(BATCH_DELAY));
    }
  }

  /** A node's problems share its id, and a disk that fills for weeks must not hide that the node goes down. */
  private static boolean isSameAlert(Problem earlier, Problem later) {
    return !later.getKind().equals(ProblemRules.NODE) || earlier.getText().equals(later.getText());
  }

  private void reconcileMessages(StoreView view, Instant now) {
    WebhookSettings settings = Webhook.settings(view.get(Table.SECRET, Webhook.SETTINGS));
    if (response.isPresent() && !response.get().to().equals(settings)) {
      response = Optional.empty();
      nextSend = Instant.MIN;
      delivery.resetBackoff();
    }
    Optional<Secret> stored = view.get(Table.SECRET, Webhook.STATE);
    WebhookState before = Webhook.state(stored);
    WebhookState after = withNotices(withResponse(before, now), view, now);
    if (!after.equals(before)) {
      List<Unit.Write> writes = new ArrayList<>(List.of(new Unit.Require("a webhook is set", WebhookLoop::isEnabled)));
      writes.addAll(Records.putting(view, Table.SECRET, InternalSecrets.with(Webhook.STATE, after, stored)));
      write(MESSAGES, new Unit(Webhook.STATE, writes));
      return;
    }
    response = Optional.empty();
    if (before.getPendingCount() > 0 && delivery.isReady()) {
      if (now.isBefore(nextSend)) {
        enqueueAt(MESSAGES, nextSend);
      } else {
        send(settings, before, now);
      }
    }
  }

  private WebhookState.Builder withResponse(WebhookState state, Instant now) {
    WebhookState.Builder next = state.toBuilder();
    response.filter(last -> state.getPendingCount() > 0 && state.getPending(0).getNumber() <= last.lastNumber())
        .ifPresent(last -> {
      next.setError(last.error().orElse(""));
      if (last.error().isEmpty()) {
        next.setLastSent(WireTime.timestamp(now)).clearPending()
            .addAllPending(state.getPendingList().stream().filter(notice -> notice.getNumber() > last.lastNumber()).toList());
      }
    });
    return next;
  }

  private WebhookState withNotices(WebhookState.Builder state, StoreView view, Instant now) {
    Map<String, Problem> open = state.getOpenList().stream()
        .collect(Collectors.toMap(Problem::getId, problem -> problem, (first, _) -> first, TreeMap::new));
    addShortOutages(state, open, view, now);
    for (Seen one : List.copyOf(seen.values())) {
      String id = one.problem().getId();
      boolean ends = one.gone().isPresent();
      if (!ends && open.containsKey(id) && isSameAlert(open.get(id), one.problem())) {
        continue;
      }
      Instant due = one.gone().map(gone -> gone.plus(RESOLVE_DELAY)).orElse(one.first().plus(OPEN_DELAY));
      if (now.isBefore(due)) {
        enqueueAt(MESSAGES, due.plus(BATCH_DELAY));
      } else if (ends && !open.containsKey(id)) {
        seen.remove(id);
      } else if (state.getPendingCount() < MAX_PENDING && (open.containsKey(id) || open.size() < MAX_OPEN)) {
        addNotice(state, one.problem(), ends, now);
        open.compute(id, (_, _) -> ends ? null : one.problem());
      }
    }
    return state.clearOpen().addAllOpen(open.values()).build();
  }

  private void addShortOutages(WebhookState.Builder state, Map<String, Problem> open, StoreView view, Instant now) {
    unreportedOutages.removeIf(id -> view.get(Table.NODE, id).isEmpty() || (open.containsKey(id) && open.get(id).getGrave()));
    for (String id : unreportedOutages) {
      Node node = view.get(Table.NODE, id).orElseThrow();
      if (!NodeFitness.down(node) && state.getPendingCount() < MAX_PENDING && open.size() < MAX_OPEN) {
        Problem outage = ProblemRules.ofShortOutage(node);
        addNotice(state, outage, false, now);
        open.put(id, outage);
        // It resolves as usual, unless the node has another problem.
        seen.put(id, new Seen(outage, now, Optional.of(now)));
        enqueueAt(new Key(Subject.NODE, id), now.plus(BATCH_DELAY));
      }
    }
  }

  private static void addNotice(WebhookState.Builder state, Problem problem, boolean ended, Instant now) {
    state.setLastNumber(state.getLastNumber() + 1).addPending(Notice.newBuilder().setNumber(state.getLastNumber())
        .setProblem(problem).setEnded(ended).setAt(WireTime.timestamp(now)));
  }

  private void send(WebhookSettings to, WebhookState state, Instant now) {
    List<Notice> notices = Webhook.nextMessage(to, state.getPendingList());
    String message = Webhook.text(to, notices);
    delivery.start(now, () -> sender.send(to, message, notices).thenCompose(WebhookLoop::failOnError), (result, at) -> {
      Optional<String> error = result.fold(_ -> Optional.empty(), failure -> Optional.of(errorOf(failure).message()));
      error.filter(text -> !text.equals(state.getError())).ifPresent(text -> log.warn("webhook delivery failed: {}", text));
      response = Optional.of(new Response(to, notices.getLast().getNumber(), error));
      Duration requested = result.fold(_ -> Duration.ZERO, failure -> errorOf(failure).retryAfter());
      nextSend = at.plus(Collections.max(List.of(BATCH_DELAY, requested)));
    });
  }

  private static CompletableFuture<Void> failOnError(Optional<DeliveryError> error) {
    return error.isEmpty() ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(new DeliveryException(error.get()));
  }

  /** The message of any other exception may contain the URL, which is a secret. */
  private static DeliveryError errorOf(Throwable failure) {
    return failure instanceof DeliveryException known ? known.error : new DeliveryError(failure.getClass().getSimpleName());
  }

  private static final class DeliveryException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient DeliveryError error;

    DeliveryException(DeliveryError error) {
      super(error.message());
      this.error = error;
    }
  }
}
