package io.swarmd.stacks.verify;

import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.DeployStep.Response;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Stores what the settled version of each gated service serves. The keys are service ids. */
public final class BaselineRecorder extends Reconciler<String> {

  public static final String NAME = "baseline-recorder";

  /** As long as a deploy watches a new version. Also the pause between attempts, as tasks do not wake this loop. */
  private static final Duration SETTLING_TIME = Duration.ofMinutes(1);
  private static final CallPolicy POLICY = CallPolicy.NO_TIMEOUT.retryAfter(SETTLING_TIME, SETTLING_TIME);

  private record Request(String taskId, String digest, AsyncCall<Optional<Baseline>> call) {}

  private final Baselines nodes;
  private final Map<String, Request> requests = new HashMap<>();

  public BaselineRecorder(Baselines nodes) {
    this.nodes = nodes;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.RESOURCE).lookingUp(Table.TASK, Table.NODE, Table.SECRET, Table.NETWORK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.wasOrIs(Service.class, service -> !stackOf(service).isEmpty())
        || (change.object() instanceof Resource resource && resource.getKind().equals(StackRecord.KIND));
  }

  private static String stackOf(Service service) {
    return Stack.of(service.getSpec().getAnnotations());
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.object() instanceof Resource resource) {
      StackRecord.of(resource).filter(history -> StackRecord.active(history).isEmpty())
          .ifPresent(history -> StoredStacks.services(after, history.getStack()).forEach(service -> enqueue(service.getId())));
    } else if (isWokenBy(change, after)) {
      enqueue(change.id());
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    Optional<Service> service = view.get(Table.SERVICE, id).filter(found -> needsBaseline(found, view));
    if (service.isEmpty()) {
      requests.remove(id);
      return;
    }
    ServiceTasks tasks = new ServiceTasks(service.get(), view);
    Optional<Task> oldest = tasks.working().stream().filter(task -> !ReadinessGate.isClosed(task)).min(TaskTime.FIRST_MADE_FIRST);
    Instant settledAt = oldest.map(BaselineRecorder::runningSince).orElse(now).plus(SETTLING_TIME);
    if (now.isBefore(settledAt)) {
      enqueueAt(id, settledAt);
    } else {
      ask(oldest.orElseThrow(), tasks.traits(), now).ifPresent(found -> record(found, oldest.get(), tasks.traits(), now));
    }
  }

  private static boolean needsBaseline(Service service, StoreView view) {
    if (!ReadinessGate.appliesTo(service, view)) {
      return false;
    }
    StackHistory history = StoredStacks.history(view, stackOf(service)).orElseThrow();
    return StackRecord.active(history).isEmpty() && GoodBaselines.find(history, service.getSpec()).isEmpty();
  }

  private static Instant runningSince(Task task) {
    return WireTime.instant(task.getStatus().getAppliedAt());
  }

  /** Empty until the node has responded. */
  private Optional<Baseline> ask(Task task, ServiceTraits version, Instant now) {
    String id = task.getServiceId();
    String digest = GoodBaselines.digest(version.spec());
    Request request = requests.get(id);
    if (request == null || !request.taskId().equals(task.getId()) || !request.digest().equals(digest)) {
      request = new Request(task.getId(), digest, newCall(id, POLICY));
      requests.put(id, request);
    }
    return nodes.poll(request.call(), task, version, now);
  }

  private void record(Baseline baseline, Task task, ServiceTraits version, Instant now) {
    String id = task.getServiceId();
    Instant startsBy = runningSince(task).plus(DeployLabels.timeout(version.spec()));
    if (baseline.getResponsesList().stream().allMatch(Response::getUnanswered) && now.isBefore(startsBy)) {
      // It may still be starting.
      requests.remove(id);
      enqueueAt(id, startsBy);
      return;
    }
    StackView stack = new StackView(version.view(), stackOf(version.service()));
    String recordId = StackRecord.id(stack.name());
    StackHistory history = GoodBaselines.with(stack, version.spec(), baseline);
    Resource updated = InternalResources.with(StackRecord.KIND, recordId, recordId, history,
        version.view().get(Table.RESOURCE, recordId));
    write(id, Unit.of(id, new Unit.Update<>(Table.RESOURCE, updated)));
  }
}
