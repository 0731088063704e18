package io.swarmd.stacks.plan;

import com.google.common.collect.Maps;
import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.api.v1.GoodBaseline;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.stacks.revision.CurrentSecrets;
import io.swarmd.stacks.revision.EarlierFiles;
import io.swarmd.stacks.revision.EarlierStack;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a deploy, a rollback or a restore asks for. Pure.
 *
 * @param prunes takes the name of a service that is not listed
 * @param rollbackTo 0 for a deploy
 */
public record Target(List<RevisionService> services, Predicate<String> prunes, long rollbackTo, Optional<Boolean> verify,
    List<String> notes, Optional<Restored> restored) {

  /**
   * The backup whose data the services get.
   *
   * @param baselines what the services served when it was created
   */
  public record Restored(String description, List<GoodBaseline> baselines) {}

  /** Files may define only part of a stack, so what a superseded deploy has not finished is carried over. */
  public static Target ofDeploy(ApplyStackRequest request, StackView stack) {
    Set<String> names = new HashSet<>();
    for (RevisionService service : request.getServicesList()) {
      Annotations labels = service.getSpec().getAnnotations();
      if (!Stack.of(labels).equals(stack.name()) || !names.add(labels.getName())) {
        throw Refusal.invalidArgument("services: " + labels.getName() + " must be listed once, with the label " + Stack.LABEL
            + "=" + stack.name());
      }
    }
    StackRevision open = stack.newest().filter(newest -> newest.getState() == State.APPLYING)
        .orElse(StackRevision.getDefaultInstance());
    Predicate<String> prunes = name -> !request.getNotPrunedList().contains(name)
        && (request.getPrune() || StackRecord.step(open, name).filter(step -> step.getAction() == Action.REMOVE).isPresent());
    Stream<RevisionService> carried = stack.content(open.getNumber()).getServicesList().stream()
        .filter(service -> !names.contains(Specs.name(service.getSpec())) && !prunes.test(Specs.name(service.getSpec())))
        .filter(service -> isUnfinished(open, service.getSpec()));
    return new Target(Stream.concat(carried, request.getServicesList().stream()).toList(), prunes, 0,
        request.hasVerify() ? Optional.of(request.getVerify().getValue()) : Optional.empty(), List.of(), Optional.empty());
  }

  private static boolean isUnfinished(StackRevision revision, ServiceSpec spec) {
    DeployStep step = StackRecord.step(revision, Specs.name(spec)).orElseThrow();
    return step.getProgress() == Progress.PENDING
        || (!Specs.isJob(spec) && step.getAction() != Action.KEEP && step.getProgress() != Progress.OVERRIDDEN);
  }

  /** @param requested 0 for the last good revision */
  public static Target ofRollback(long requested, StackView stack, Instant now) {
    long number = requested == 0 ? lastGood(stack) : kept(requested, stack);
    Map<String, ServiceSpec> current = stack.currentSpecs();
    EarlierStack earlier = EarlierStack.of(stack.specs(number), current,
        name -> CrashLoop.staysUp(new ServiceTasks(stack.service(name).orElseThrow(), stack.store()), now));
    CurrentSecrets secrets = new CurrentSecrets(stack);
    // Replicas and logins stay as they are.
    Stream<ServiceSpec> reverted = earlier.specs().values().stream().map(new EarlierFiles(stack, number)::addTo)
        .map(secrets::keepIn)
        .map(spec -> ServiceHistory.rollbackSpec(current.getOrDefault(Specs.name(spec), spec), spec));
    // They are listed unchanged, so that the rollback fails while one is down.
    Stream<ServiceSpec> databases = earlier.untouched().stream().map(current::get).filter(spec -> !Specs.isJob(spec));
    List<RevisionService> services =
        Stream.concat(reverted, databases).map(spec -> RevisionService.newBuilder().setSpec(spec).build()).toList();
    List<String> notes = new ArrayList<>(earlier.notes());
    earlier.specs().values().stream().flatMap(spec -> secrets.replacedSince(spec).stream()).distinct()
        .forEach(name -> notes.add("secret " + name + " keeps its current data"));
    StackRecord.find(stack.history(), number).filter(revision -> revision.getState() == State.FAILED)
        .ifPresent(_ -> notes.add("revision " + number + " failed when it was deployed"));
    return new Target(services, name -> !earlier.untouched().contains(name), number, Optional.empty(), notes, Optional.empty());
  }

  /** @param data the names of what is restored. A database with other data keeps its image, as in a rollback. */
  public static Target ofRestore(List<ServiceSpec> specs, Restored restored, List<String> data, StackView stack) {
    Map<String, ServiceSpec> current = stack.currentSpecs();
    Map<String, ServiceSpec> keepingData = new LinkedHashMap<>(current);
    for (Service service : stack.services()) {
      ServiceSpec spec = service.getSpec();
      // An unfinished job of another version would run again, and convert the restored data.
      boolean isRemoved = new ServiceTasks(service, stack.store()).isRunningJob()
          && specs.stream().noneMatch(earlier -> Specs.isSameVersion(earlier, spec));
      boolean isRestored = Homes.namesOf(service, stack.store()).stream()
          .anyMatch(mounted -> data.stream().anyMatch(name -> VolumeRuns.affects(name, mounted)));
      if (Specs.isJob(spec) ? isRemoved : isRestored) {
        keepingData.remove(Specs.name(spec));
      }
    }
    EarlierStack earlier = EarlierStack.of(Maps.uniqueIndex(specs, Specs::name), keepingData, _ -> true);
    Stream<ServiceSpec> reverted = earlier.specs().values().stream()
        .map(spec -> ServiceHistory.rollbackSpec(current.getOrDefault(Specs.name(spec), spec), spec));
    Stream<ServiceSpec> databases = earlier.untouched().stream().map(current::get).filter(spec -> !Specs.isJob(spec));
    List<RevisionService> services =
        Stream.concat(reverted, databases).map(spec -> RevisionService.newBuilder().setSpec(spec).build()).toList();
    return new Target(services, name -> !earlier.untouched().contains(name), 0, Optional.empty(), earlier.notes(),
        Optional.of(restored));
  }

  public static long kept(long number, StackView stack) {
    List<Long> kept = stack.history().getRevisionsList().stream().filter(StackRevision::getKept).map(StackRevision::getNumber)
        .toList();
    if (!kept.contains(number)) {
      throw Refusal.failedPrecondition("stack " + stack.name() + " keeps no revision " + Long.toUnsignedString(number)
          + (kept.isEmpty() ? "" : ", only " + kept.stream().map(Object::toString).collect(Collectors.joining(", "))));
    }
    return number;
  }

  /**
   * After a deploy that did not succeed it may be the one that runs, so {@code deploy || rollback} goes no further back. Neither
   * does a rollback that is repeated before it has switched.
   */
  public static long lastGood(StackView stack) {
    StackRevision newest = stack.newest().orElse(StackRevision.getDefaultInstance());
    boolean isRollback = newest.getRollbackTo() != 0;
    if (isRollback && newest.getState() == State.APPLYING) {
      return kept(newest.getRollbackTo(), stack);
    }
    if (isRollback && newest.getRestored()) {
      return newest.getBase();
    }
    boolean undoesNewest = !newest.getGood() && !(isRollback && newest.getState() == State.WATCHING);
    // A rollback has kept the secrets, so the revision that it has returned to may still differ in those.
    BiPredicate<Map<String, ServiceSpec>, Map<String, ServiceSpec>> isSame =
        isRollback ? new CurrentSecrets(stack)::isSameStack : Specs::isSameStack;
    return stack.history().getRevisionsList().reversed().stream().filter(revision -> revision.getGood() && revision.getKept())
        .filter(revision -> !crashedUnwatched(revision, stack)).map(StackRevision::getNumber)
        .filter(number -> undoesNewest || !isSame.test(stack.specs(number), stack.currentSpecs())).findFirst()
        .orElseThrow(() -> Refusal.failedPrecondition(
            "stack " + stack.name() + " has no earlier good revision: see 'swarmctl stack history " + stack.name() + "'"));
  }

  /** The next deploy ends the watch of a revision early, so the running one may count as good although it crashes. */
  private static boolean crashedUnwatched(StackRevision revision, StackView stack) {
    Instant end = WireTime.instant(revision.getEndedAt());
    boolean wasCutShort = StackRecord.find(stack.history(), revision.getNumber() + 1)
        .filter(next -> next.getCreatedAt().equals(revision.getEndedAt())).isPresent();
    return wasCutShort && revision.getStepsList().stream().filter(DeployStep::getVerified)
        .anyMatch(step -> stack.service(step.getName())
            .filter(service -> Specs.taskDigest(service.getSpec()).equals(step.getTaskDigest()))
            .filter(service -> new ServiceTasks(service, stack.store()).keepsFailingSince(end)).isPresent());
  }

  boolean isRollback() {
    return rollbackTo != 0 || restored.isPresent();
  }
}
