package io.swarmd.stacks.plan;

import com.google.common.collect.Maps;
import com.google.protobuf.BoolValue;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.service.TagResolution;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.proto.CallingUser;
import io.swarmd.scheduler.waiting.LastingObstacle;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.ServiceWriter;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.Expectation;
import io.swarmd.stacks.verify.NodePortCheck;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of one revision. They are found by writing it to a copy of the store, which also validates it. */
final class DeployPlan {

  private static final int MAX_LISTED_FIELDS = 2;

  private final Planner.Parts parts;
  private final Target target;
  private final String managerId;
  private final StackView stored;
  private final DryRun copy;

  /** The stack once the deploy in progress has ended. */
  private final StackView before;
  private final StackRevision superseded;
  private final boolean verify;
  private final RevisionContent.Builder content;
  private final StackRevision.Builder revision = StackRevision.newBuilder();
  private final Map<String, DeployStep.Builder> steps = new LinkedHashMap<>();
  private final Map<String, Service> after = new LinkedHashMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final UpdateMethods methods;

  /** Blocks while tags are resolved. */
  DeployPlan(Planner.Parts parts, StackView stored, Target target, RevisionContent author, String managerId,
      DeployOptions options) {
    this.parts = parts;
    this.target = target;
    this.managerId = managerId;
    this.stored = stored;
    this.content = author.toBuilder();
    this.superseded = stored.newest().filter(newest -> newest.getState() == State.APPLYING)
        .orElse(StackRevision.getDefaultInstance());
    this.verify = target.verify().orElse(StackRecord.isVerified(stored.history()));
    this.copy = new DryRun(parts.environment(), stored.store(), CallingUser.UNKNOWN, Rights.EVERYTHING);
    copy.write(tx -> {
      StackEditor stack = editor(tx);
      Succession.prepare(stack, target);
      return stack.save();
    });
    this.before = new StackView(copy.unfiltered(), stored.name());
    revision.setVerified(verify && !options.getUnverified())
        .setRollbackTo(target.rollbackTo()).addAllNotes(target.notes()).setAcceptsChanges(options.getAcceptChanges())
        .setAuthor(author.getAuthor().hasUser() ? author.getAuthor().getUser().getName() : "root");
    target.restored().map(Target.Restored::description).ifPresent(revision::setRestores);
    addRemovals();
    target.services().forEach(this::addService);
    after.values().forEach(this::addAdvice);
    RevisionSize.check(stored);
    RevisionSize.check(new StackView(copy.unfiltered(), stored.name()));
    methods = new UpdateMethods(before, new StackView(copy.unfiltered(), stored.name()), after, steps);
  }

  private StackEditor editor(Transaction tx) {
    return new StackEditor(tx, stored.name(), parts.environment().now());
  }

  private ServiceWriter writer(Transaction tx) {
    return new ServiceWriter(parts.environment(), tx, stored.name(), content.build());
  }

  private void addRemovals() {
    Set<String> listed = target.services().stream().map(service -> Specs.name(service.getSpec())).collect(Collectors.toSet());
    for (Service service : before.services()) {
      String name = Specs.name(service.getSpec());
      if (!listed.contains(name) && target.prunes().test(name)) {
        newStep(name).setAction(Action.REMOVE);
        copy.write(tx -> {
          writer(tx).remove(service);
          return name;
        });
      }
    }
  }

  private DeployStep.Builder newStep(String name) {
    DeployStep.Builder step = DeployStep.newBuilder().setName(name);
    before.service(name).ifPresent(service -> {
      ServiceTasks tasks = new ServiceTasks(service, before.store());
      step.setServiceId(service.getId()).setWasRunning(CrashLoop.staysUp(tasks, parts.environment().now()))
          .setWasPaused(tasks.isPaused()).setReplicas(service.getSpec().getReplicated().getReplicas());
    });
    steps.put(name, step);
    return step;
  }

  private void addService(RevisionService wanted) {
    String name = Specs.name(wanted.getSpec());
    warnings.addAll(copy.write(tx -> target.isRollback() ? writer(tx).revert(wanted.getSpec())
        : writer(tx).resolveAndPut(wanted, parts.images(), managerId)));
    Service next = new StackView(copy.unfiltered(), stored.name()).service(name).orElseThrow();
    copy.freePorts(next.getId());
    after.put(name, next);
    // The tag is resolved once, however long the deploy waits.
    ServiceSpec resolved = wanted.getSpec().toBuilder().setTask(next.getSpec().getTask()).build();
    content.addServices(wanted.toBuilder().setSpec(resolved));
    DeployStep.Builder step = newStep(name);
    Optional<Service> old = before.service(name);
    if (old.isEmpty()) {
      step.setAction(Action.CREATE);
    } else if (step.getWasPaused() || isChange(old.get(), next, wanted.getSpec())) {
      step.setAction(Action.UPDATE);
    } else {
      step.setProgress(Progress.WRITTEN).setTaskDigest(Specs.taskDigest(next.getSpec()));
    }
  }

  private static boolean isChange(Service old, Service next, ServiceSpec wanted) {
    boolean hasSameSpec =
        old.getSpec().equals(next.getSpec()) || HostPathLabel.onlyLosesDirectories(old.getSpec(), next.getSpec());
    return Specs.isJob(wanted) || RolloutPolicy.promotes(wanted) || !hasSameSpec || !old.getScaling().equals(next.getScaling());
  }

  private void addAdvice(Service service) {
    warnings.addAll(LabelWarnings.of(service.getSpec()));
    if (AdviceRule.concerns(service.getSpec())) {
      warnings.addAll(parts.advice().apply(service, copy.unfiltered()));
    }
  }

  /** Asks nodes about the images and the running versions, all at once, and then decides how and when each service changes. */
  CompletableFuture<DeployPlan> complete(Executor workers) {
    CompletableFuture<Void> baselines = revision.getVerified() && target.restored().isEmpty()
        ? methods.askNodes(parts.baselines(), superseded) : CompletableFuture.completedFuture(null);
    List<CompletableFuture<Optional<DeployFailure>>> failures =
        Stream.concat(after.keySet().stream().map(this::missingImage), brokenRoutes()).toList();
    return CompletableFuture.allOf(Stream.concat(Stream.of(baselines), failures.stream()).toArray(CompletableFuture[]::new))
        .thenApplyAsync(_ -> {
          methods.choose(Expectation.Tolerance.of(revision));
          if (revision.getVerified() && target.restored().isPresent()) {
            methods.verifyAll(target.restored().get().baselines());
          }
          revision.addAllUnlistedEntries(methods.unlistedEntries());
          failures.stream().flatMap(failure -> failure.join().stream()).findFirst().or(this::lastingObstacle)
              .or(this::unavailablePort).ifPresent(revision::setFailure);
          if (!target.isRollback() && !before.services().isEmpty()) {
            Stages.assign(Maps.transformValues(after, Service::getSpec), before.currentSpecs(), steps);
          }
          return this;
        }, workers);
  }

  private Stream<CompletableFuture<Optional<DeployFailure>>> brokenRoutes() {
    boolean isStrict = revision.getVerified() && Expectation.Tolerance.of(revision) == Expectation.Tolerance.NONE;
    return isStrict ? after.keySet().stream().map(name -> methods.brokenRoute(name, parts.baselines())) : Stream.empty();
  }

  /** Where nothing runs yet, tasks wait for a node instead. */
  private Optional<DeployFailure> lastingObstacle() {
    // A restore is also planned before it has given the data its new node.
    if (before.services().isEmpty() || target.restored().isPresent()) {
      return Optional.empty();
    }
    Set<String> changed = steps.values().stream().filter(step -> step.getAction() != Action.KEEP)
        .map(DeployStep.Builder::getName).collect(Collectors.toSet());
    Predicate<Task> stays = task -> !changed.contains(task.getServiceAnnotations().getName());
    return after.keySet().stream().filter(name -> changed.contains(name) && VolumeWriter.isActive(after.get(name).getSpec()))
        .flatMap(name -> LastingObstacle.of(after.get(name), copy.unfiltered(), stays).stream()
            .map(obstacle -> DeployFailure.newBuilder().setReason(Reason.CANNOT_RUN).setService(name)
                .setMessage("service " + name + " cannot run: " + obstacle).build())).findFirst();
  }

  private Optional<DeployFailure> unavailablePort() {
    return after.keySet().stream().filter(name -> !target.isRollback() && steps.get(name).getAction() != Action.KEEP)
        .flatMap(name -> NodePortCheck.failure(after.get(name).getSpec(), stored.store()).stream()).findFirst();
  }

  /** Where nothing runs yet, tasks wait for their image instead. */
  private CompletableFuture<Optional<DeployFailure>> missingImage(String name) {
    ServiceSpec spec = after.get(name).getSpec();
    Optional<String> oldImage = before.service(name).map(old -> Specs.image(old.getSpec()));
    boolean isNeeded = oldImage.isPresent() || (revision.getVerified() && !before.services().isEmpty());
    boolean isKnown = oldImage.equals(Optional.of(Specs.image(spec))) && !steps.get(name).getWasPaused();
    if (!isNeeded || isKnown || !TagResolution.hasImage(spec) || !VolumeWriter.isActive(spec)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return parts.images().findMissing(spec, managerId).thenApply(found -> found.map(missing -> DeployFailure.newBuilder()
        .setReason(Reason.IMAGE_MISSING).setService(name).setMessage("service " + name + " has " + ReasonCode.IMAGE_MISSING
            + ": No such image: " + spec.getTask().getContainer().getImage() + " (" + missing.reason() + ")").build()));
  }

  /** The steps are valid only for the state of the deploy that they were planned on. */
  boolean isCurrent(StoreView view) {
    return withoutWaits(new StackView(view, stored.name())).equals(withoutWaits(stored));
  }

  private static Optional<StackRevision> withoutWaits(StackView stack) {
    return stack.newest().map(newest -> newest.toBuilder().clearWaitsFor().clearWaitMessage().clearIsOverdue().build());
  }

  /** After a failure, a deploy without changes is recorded too: it says that the stack is as intended. */
  boolean changesNothing() {
    if (target.restored().isPresent()) {
      return false;
    }
    boolean isSettled = stored.newest().filter(newest -> newest.getGood() || newest.getState() == State.WATCHING).isPresent();
    boolean isApplied = superseded.getNumber() != 0 && stored.currentSpecs().equals(before.currentSpecs())
        && superseded.getStepsList().stream().noneMatch(step -> step.getProgress() == Progress.PENDING);
    return (isSettled || isApplied) && verify == StackRecord.isVerified(stored.history())
        && steps.values().stream().allMatch(step -> step.getAction() == Action.KEEP);
  }

  /** The response if nothing is stored. A client that waits follows the deploy in progress. */
  ApplyStackResponse preview() {
    return response(stored.newest().filter(StackRecord::isActive).map(StackRevision::getNumber).orElse(0L), stored.history());
  }

  ApplyStackResponse submit(Transaction tx, DeployOptions options) {
    StackEditor stack = editor(tx);
    long base = Succession.prepare(stack, target);
    stack.history().setVerify(BoolValue.of(verify));
    // The plan's own version may be that of a copy.
    steps.values().stream().filter(step -> step.getAction() == Action.KEEP).forEach(step -> step.setWrittenAt(tx.version()));
    List<DeployStep> all = withSupersededSteps();
    long number = stack.add(revision.clone().setBase(base).addAllSteps(all).setChanges(summary(all))
        .setRequestId(options.getRequestId()).setStuckTimeout(options.getStuckTimeout()));
    stack.setContent(number, content.build());
    pinRollbacks(stack, all);
    return response(number, stack.save());
  }

  /** For a deploy that changes nothing. */
  ApplyStackResponse confirm(Transaction tx) {
    StackEditor stack = editor(tx);
    pinRollbacks(stack, steps.values().stream().map(DeployStep.Builder::build).toList());
    stack.save();
    return preview();
  }

  /**
   * As with Docker, a rollback of a service undoes no more than the last deploy, also if that has not written it. A repeated
   * deploy does not count, so that a bad version does not become its own target.
   */
  private void pinRollbacks(StackEditor stack, List<DeployStep> all) {
    boolean isRepeated = after.values().stream().map(Service::getSpec)
        .allMatch(spec -> Specs.isJob(spec) || steps.get(Specs.name(spec)).getAction() == Action.KEEP);
    all.stream().filter(step -> step.getAction() == Action.KEEP || step.getProgress() == Progress.PENDING)
        .forEach(step -> stack.view().service(step.getName()).filter(service -> !SpecChange.isUpdating(service))
            .filter(service -> !service.hasPreviousSpec() || (step.getWasRunning() && !isRepeated))
            .ifPresent(stack::pinRollback));
  }

  /** What a superseded deploy has written still has to be verified, and undone after a failure. */
  private List<DeployStep> withSupersededSteps() {
    Map<String, DeployStep> all = new LinkedHashMap<>(Maps.transformValues(steps, DeployStep.Builder::build));
    for (DeployStep old : target.restored().isPresent() ? List.<DeployStep>of() : superseded.getStepsList()) {
      DeployStep own = all.get(old.getName());
      if (own == null && old.getAction() == Action.REMOVE && old.getProgress() == Progress.DONE) {
        all.put(old.getName(), old);
      } else if (own != null && own.getAction() == Action.KEEP && own.getTaskDigest().equals(old.getTaskDigest())) {
        // It may wait for a job of this revision.
        all.put(old.getName(), old.toBuilder().setStage(own.getStage()).build());
      }
    }
    return List.copyOf(all.values());
  }

  private String summary(List<DeployStep> all) {
    Map<Action, String> signs = Map.of(Action.CREATE, "+", Action.UPDATE, "", Action.REMOVE, "-");
    return ProblemRules.line(all.stream().filter(step -> step.getAction() != Action.KEEP)
        .map(step -> signs.get(step.getAction()) + step.getName().replaceFirst("^" + Pattern.quote(stored.name() + "_"), "")
            + changedFields(step.getName())).collect(Collectors.joining(", ")));
  }

  private String changedFields(String name) {
    Optional<Service> old = before.service(name);
    if (old.isEmpty() || !after.containsKey(name)) {
      return "";
    }
    UnaryOperator<String> networkNames = id -> stored.store().get(Table.NETWORK, id).map(Table.NETWORK::objectName).orElse(id);
    List<String> fields = SpecDifference.between(ResolvedImages.without(old.get().getSpec()),
            ResolvedImages.without(after.get(name).getSpec()), networkNames).stream()
        .filter(difference -> !difference.field().equals("label " + DeploySpecs.IMAGE_LABEL))
        .sorted(Comparator.comparing(difference -> !difference.field().equals("image"))).map(SpecDifference::summary).toList();
    String more = fields.size() > MAX_LISTED_FIELDS ? ", ..." : "";
    return fields.isEmpty() ? "" : fields.stream().limit(MAX_LISTED_FIELDS).collect(Collectors.joining(", ", " (", more + ")"));
  }

  private ApplyStackResponse response(long number, StackHistory history) {
    StackRevision.Builder planned = revision.clone().setNumber(number);
    steps.values().forEach(planned::addSteps);
    return ApplyStackResponse.newBuilder().setRevision(planned).addAllWarnings(warnings)
        .addAllNeededFiles(stored.fileNames(history)).setAt(WireTime.timestamp(parts.environment().now()))
        .setUnchanged(changesNothing()).build();
  }
}
