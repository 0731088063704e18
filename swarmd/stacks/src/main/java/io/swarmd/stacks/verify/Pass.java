package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One look at a deploy. It lists the tasks of each service at most once. */
public final class Pass {

  /** How long a version may respond with errors. */
  private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(10);
  /** A database may listen while it still recovers or loads its data. */
  private static final Duration DATABASE_ERROR_TIMEOUT = Duration.ofMinutes(1);

  private final StackRevision revision;
  private final StoreView view;
  private final Instant now;
  private final Map<String, Optional<ServiceTasks>> services = new HashMap<>();

  public Pass(StackRevision revision, StoreView view, Instant now) {
    this.revision = revision;
    this.view = view;
    this.now = now;
  }

  public StackRevision revision() {
    return revision;
  }

  public Instant now() {
    return now;
  }

  Instant start() {
    return WireTime.instant(revision.getCreatedAt());
  }

  /** Empty if the step's service does not exist. */
  public Optional<ServiceTasks> tasks(DeployStep step) {
    return services.computeIfAbsent(step.getServiceId(),
        id -> view.get(Table.SERVICE, id).map(service -> new ServiceTasks(service, view)));
  }

  /** Whether a crash of the step's new version undoes the deploy. A stack's first deploy has nothing to return to. */
  public boolean undoesCrashOf(DeployStep step) {
    if (step.getVerified()) {
      return true;
    }
    boolean isAdded = step.getAction() == DeployStep.Action.CREATE && revision.getVerified() && revision.getBase() != 0;
    return isAdded && tasks(step).map(ServiceTasks::traits)
        .filter(version -> version.isVerified() && Specs.isServer(version.spec())).isPresent();
  }

  /** The steps, and the services that clients use although the deploy does not list them. */
  List<DeployStep> watched() {
    return Stream.concat(revision.getStepsList().stream(), revision.getUnlistedEntriesList().stream()).toList();
  }

  /** Until then, a later stage may bring the version that fits what has changed so far. */
  boolean haveAllServersSwitched() {
    return servers(Progress.PENDING).isEmpty() && servers(Progress.WRITTEN).isEmpty();
  }

  /** The verified steps whose services others may call. */
  List<DeployStep> servers(Progress progress) {
    return revision.getStepsList().stream().filter(step -> step.getVerified() && step.getProgress() == progress)
        .filter(step -> !step.hasBaseline() || step.getBaseline().getPortsCount() > 0).toList();
  }

  /** The other services whose new versions have traffic, and may make this one fail. Those without a checked page come last. */
  List<DeployStep> otherSwitched(DeployStep step) {
    return servers(Progress.DONE).stream().filter(other -> !other.getName().equals(step.getName()))
        .sorted(Comparator.comparing(other -> !hasCheckedPage(other))).toList();
  }

  static boolean hasCheckedPage(DeployStep step) {
    return step.getBaseline().getResponsesList().stream().anyMatch(Expectation::isSuccess);
  }

  /** How long errors may last that the new versions of these services could cause. */
  Duration errorTimeout(List<DeployStep> steps) {
    return steps.stream().flatMap(step -> tasks(step).stream()).map(tasks -> tasks.service().getSpec())
        .map(spec -> DeployLabels.ownTimeout(spec).orElse(VolumeWriter.isDatabase(spec) ? DATABASE_ERROR_TIMEOUT : ERROR_TIMEOUT))
        .max(Comparator.naturalOrder()).orElse(ERROR_TIMEOUT);
  }

  /** Names the new version of a service as the cause. */
  DeployFailure failure(Reason reason, DeployStep step, String message) {
    Optional<Task> example = tasks(step).flatMap(tasks ->
        tasks.current().stream().filter(TaskStates::mayHaveOutput).max(TaskTime.OLDEST_FIRST));
    return DeployFailure.newBuilder().setReason(reason).setService(step.getName()).setMessage(message)
        .setTaskId(example.map(Task::getId).orElse("")).build();
  }

  /** Names the likeliest of the other services as the cause of what a service in front of them does. */
  DeployFailure failure(Reason reason, DeployStep front, String problem, List<DeployStep> switched) {
    String others = switched.stream().limit(switched.size() - 1L).map(DeployStep::getName).collect(Collectors.joining(", "));
    return failure(reason, switched.getLast(), "since " + versionOf(switched.getLast()) + "has traffic, " + front.getName() + " "
        + problem + (others.isEmpty() ? "" : "; the deploy has also changed " + ProblemRules.line(others)));
  }

  /** The version that is checked, as the subject of a sentence. */
  String versionOf(DeployStep step) {
    return "the " + (isOfOldVersions() ? "old" : "new") + " version of service " + step.getName() + " ";
  }

  boolean isOfOldVersions() {
    return revision.getState() == State.RESTORING;
  }

  /** The running tasks of the stack's service that has this address, as its own or as that of a task. */
  List<Task> tasksAt(String address) {
    Set<String> stacks = revision.getStepsList().stream().flatMap(step -> tasks(step).stream())
        .map(tasks -> Stack.of(tasks.service().getSpec().getAnnotations())).collect(Collectors.toSet());
    return stacks.stream().flatMap(stack -> StoredStacks.services(view, stack).stream())
        .map(service -> new ServiceTasks(service, view)).filter(tasks -> tasks.hasAddress(address))
        .flatMap(tasks -> tasks.all().stream()).filter(task -> task.getStatus().getState() == TaskState.RUNNING).toList();
  }
}
