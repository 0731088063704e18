package io.swarmd.stacks.deploy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.controlapi.access.DryRunDeployment;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.data.HomeRecords;
import io.swarmd.controlapi.data.ProjectDirectories;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.controlapi.service.MountPlanner;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.stack.StackHomes;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.stacks.plan.Target;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Writes one deploy to a copy of the state, and collects the response: first the objects, then the homes, then the revision.
 * Services are only tried here, as the deploy loop writes them later. Blocks while it asks nodes for mounts and volumes.
 */
final class Draft {

  /** Makes the plan of a dry run replace the tasks of a service whose image is not built yet. */
  private static final String UNBUILT_LABEL = "unbuilt";

  private final Deployment.Parts parts;
  private final DeployStackRequest request;
  private final Planner planner;
  private final DryRun copy;
  /** Gets only the revision, of a deploy that is known to fail. */
  private final DryRun withoutObjects;
  private final Rights rights;
  private final StackView before;
  private final DeployStackResponse.Builder response = DeployStackResponse.newBuilder();
  private final Set<String> warnings = new LinkedHashSet<>();

  /** The result of the revision's latest write: on the copy, and then in the commit. */
  private volatile ApplyStackResponse applied = ApplyStackResponse.getDefaultInstance();

  Draft(Deployment.Parts parts, RequestData data, Planner planner, DryRun copy, Rights rights) {
    this.parts = parts;
    this.request = data.completeRequest();
    this.planner = planner;
    this.copy = copy;
    this.withoutObjects = copy.fork();
    this.rights = rights;
    this.before = stackOn(copy);
  }

  CompletableFuture<Outcome> write() {
    List<TestedObject> objects = DryRunDeployment.write(environment(), copy, DeployRequests.objects(request).build());
    response.addAllObjects(objects);
    var _ = copy.write(tx -> ProjectDirectories.of(request, tx).releaseMoved());
    List<ServiceSpec> inFiles = DeployRequests.specs(request).stream().map(this::withKeptFields).toList();
    ServiceTrial first = tryServices(inFiles);
    if (hasRefusal(objects) || hasRefusal(first.results())) {
      response.addAllObjects(first.results());
      return completedFuture(Outcome.REJECTED);
    }
    DeployMounts mounts = DeployMounts.plan(request, inFiles, query ->
        new MountPlanner(query, parts.images(), planner.managerId(), before.store(), rights).plan());
    response.addAllPulledImages(mounts.pulledImages()).addAllFailedPulls(mounts.failedPulls())
        .setHasUnknownImages(mounts.hasUnknownImages());
    warnings.addAll(mounts.warnings());
    if (mounts.isPulling()) {
      return completedFuture(Outcome.PULLING);
    }
    // The rules for data depend on the generated mounts.
    ServiceTrial trial = mounts.services().equals(inFiles) ? first : tryServices(mounts.services());
    response.addAllObjects(trial.results());
    StackHomes homes = planHomes(mounts.services());
    response.addAllErrors(new ChangedFiles(parts.volumes().nodes(), before.store(), copy.unfiltered()).check(mounts.services()));
    if (hasRefusal(trial.results()) || response.getErrorsCount() > 0) {
      return completedFuture(Outcome.REJECTED);
    }
    CreateHomesResponse created = copy.write(HomeRecords.creation(homes.toCreate(), before.store()));
    var _ = copy.write(tx -> ProjectDirectories.of(request, tx).label());
    if (request.getSkipImages()) {
      return completedFuture(Outcome.ACCEPTED);
    }
    return writeRevision(mounts.services()).thenApply(revision -> {
      if (applied.getRevision().hasFailure() && !request.getApply().getOptions().getDryRun()) {
        // The failed revision is recorded, so that "stack deploy || stack rollback" goes no further back.
        var _ = withoutObjects.write(revision);
        response.clearObjects();
        return Outcome.ACCEPTED;
      }
      response.addAllUnusedFiles(new UnusedFiles(environment(), copy, before.name()).remove());
      if (request.getApply().getOptions().getDryRun()) {
        return describeDryRun(trial, homes);
      }
      response.addAllHomes(homes.keptLines(created));
      return Outcome.ACCEPTED;
    });
  }

  /** What to commit, once {@link #write} has accepted the deploy. */
  List<Consumer<Transaction>> transactions() {
    return (applied.getRevision().hasFailure() ? withoutObjects : copy).transactions();
  }

  DeployStackResponse response(Outcome outcome) {
    warnings.addAll(applied.getWarningsList());
    return response.setOutcome(outcome).addAllWarnings(warnings).setApplied(applied.toBuilder().clearWarnings()).build();
  }

  private Environment environment() {
    return parts.manager().environment();
  }

  private StackView stackOn(DryRun run) {
    return new StackView(run.unfiltered(), request.getApply().getStack());
  }

  private ServiceSpec withKeptFields(ServiceSpec spec) {
    return DeploySpecs.kept(spec, before.service(Specs.name(spec)).orElse(Service.getDefaultInstance()).getSpec());
  }

  /** @param after the stack once all services are written */
  private record ServiceTrial(List<TestedObject> results, StackView after) {}

  private ServiceTrial tryServices(List<ServiceSpec> services) {
    DryRun fork = copy.fork();
    List<TestedObject> results = DryRunDeployment.write(environment(), fork, TestDeploymentRequest.newBuilder()
        .addAllRemovedServices(DeployRequests.pruned(request, before.services()))
        .addAllServices(services.stream().map(DeployRequests::withPlaceholder).toList()).build());
    return new ServiceTrial(results, stackOn(fork));
  }

  private static boolean hasRefusal(List<TestedObject> objects) {
    return objects.stream().anyMatch(object -> !object.getRefusal().isEmpty());
  }

  private StackHomes planHomes(List<ServiceSpec> services) {
    StoreView visible = copy.view();
    StackHomes homes = StackHomes.plan(request, services, before.services(),
        query -> parts.volumes().planHomes(query, planner.managerId(), visible, rights));
    warnings.addAll(homes.warnings(visible.all(Table.NODE).size()));
    response.addAllErrors(homes.plan().getErrorsList());
    return homes;
  }

  /** Returns the write, which the copy has had. */
  private CompletableFuture<Function<Transaction, ?>> writeRevision(List<ServiceSpec> services) {
    ApplyStackRequest.Builder apply = request.getApply().toBuilder();
    for (int at = 0; at < services.size(); at++) {
      ServiceSpec.Builder spec = withIds(DeployRequests.withPlaceholder(services.get(at))).toBuilder();
      if (request.getUnbuiltList().contains(spec.getAnnotations().getName())) {
        spec.getTaskBuilder().getContainerBuilder().putLabels(UNBUILT_LABEL, "");
      }
      apply.getServicesBuilder(at).setSpec(spec);
    }
    return planner.plan(stackOn(copy), stack -> Target.ofDeploy(apply.build(), stack), parts.manager().workers())
        .thenApply(revision -> {
          Function<Transaction, ?> write = tx -> {
            applied = revision.apply(tx);
            return applied;
          };
          var _ = copy.write(write);
          return write;
        });
  }

  private ServiceSpec withIds(ServiceSpec spec) {
    StoreView visible = copy.view();
    return DeploySpecs.withIds(spec, name -> id(visible, Table.NETWORK, name), name -> id(visible, Table.SECRET, name),
        name -> id(visible, Table.CONFIG, name));
  }

  private static <T extends Message> String id(StoreView view, Table<T> table, String name) {
    return NamedObjects.current(view, table, name).map(table::id).orElse(name);
  }

  private Outcome describeDryRun(ServiceTrial trial, StackHomes homes) {
    Map<String, String> changes = new ServiceChanges(before, trial.after()).describe(applied.getRevision().getStepsList(),
        request.getUnbuiltList());
    response.putAllServiceChanges(changes).addAllHomes(homes.plannedLines(!changes.isEmpty() || request.getUnbuiltCount() > 0));
    DeployFailure failure = applied.getRevision().getFailure();
    boolean getsImage = request.getUnbuiltList().contains(failure.getService())
        || request.getNotUploadedList().contains(failure.getService());
    if (applied.getRevision().hasFailure() && !getsImage) {
      response.addErrors(failure.getMessage());
      return Outcome.REJECTED;
    }
    return Outcome.ACCEPTED;
  }
}
