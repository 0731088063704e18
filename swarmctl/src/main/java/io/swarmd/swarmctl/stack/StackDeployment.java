package io.swarmd.swarmctl.stack;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Deploy;
import io.swarmd.compose.project.Project;
import io.swarmd.model.feature.Need;
import io.swarmd.model.network.SubnetWarnings;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.release.Release;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.storage.VolumeWriter;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import io.swarmd.swarmctl.service.LeaderRelease;
import io.swarmd.swarmctl.service.progress.Progress;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.service.progress.StackProgress;
import io.swarmd.swarmctl.status.LossReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of a deploy: it checks all of the stack, and only then builds images and stores objects. */
final class StackDeployment {

  private final Invocation in;
  private final Project project;
  private final List<Problem> problems = new ArrayList<>();
  private final StackSpecs wanted;
  private final StoredStack stored;
  private final DeployCheck check;
  private final Pending<Optional<Set<Path>>> allowedPaths;
  private final Pending<Boolean> onNode;

  /** @param onConnect takes the specs, before the stack is read */
  private StackDeployment(Invocation in, Project project, Consumer<StackSpecs> onConnect) {
    this.in = in;
    this.project = project;
    wanted = new StackSpecs(project, problems);
    wanted.warnings.forEach(this::warn);
    failOnProblems();
    // Connects first, so that a failure or a password prompt comes once.
    in.control();
    onConnect.accept(wanted);
    allowedPaths = Pending.start(this::queryAllowedPaths);
    onNode = Pending.start(in::isOnManager);
    stored = new StoredStack(in, project, wanted);
    check = new DeployCheck(project, wanted, stored, problems);
    wanted.services.replaceAll(this::withStoredMode);
  }

  static void run(Invocation in, Project project) {
    Flag resolve = StackCommands.RESOLVE;
    if (in.given(resolve.name()) && !resolve.values().contains(in.text(resolve.name()))) {
      throw resolve.refusal(in.text(resolve.name()), "must be always, changed or never");
    }
    ServiceImages images = new ServiceImages(in, project, !in.on(StackCommands.DRY_RUN.name()));
    StackSubmission submission = new StackSubmission(in, project);
    new StackDeployment(in, project, wanted -> {
      images.prefetch(wanted.services.values());
      submission.prepare(wanted);
    }).deploy(images, submission);
  }

  /** The objects that a team member would deploy. Queries no registry and builds no image. */
  static TestDeploymentRequest specs(Invocation in, Project project) {
    StackDeployment deployment = new StackDeployment(in, project, _ -> { });
    deployment.translateBinds(deployment.allowedPaths.get().orElse(Set.of())::contains);
    deployment.failOnProblems();
    return deployment.check.request();
  }

  private void deploy(ServiceImages images, StackSubmission submission) {
    boolean isDryRun = in.on(StackCommands.DRY_RUN.name());
    boolean isOnNode = onNode.get();
    Optional<Set<Path>> allowed = allowedPaths.get();
    ProjectBinds binds = translateBinds(path -> allowed.map(paths -> paths.contains(path)).orElse(isOnNode));
    FirstHealthCheck.waitFor(stored.managers(), wanted.services);
    if (LeaderRelease.isKnownToAll(stored.managers(), Release.SIXTH)) {
      ComposeDefaults.addLabels(wanted, stored);
    }
    in.warn(wanted.networks.values().stream()
        .flatMap(network -> SubnetWarnings.of(network, stored.existingNetworks, stored::nodes).stream()).toList());
    check.checkStored();
    failOnProblems();
    List<Service> removed = in.on(StackCommands.PRUNE.name()) ? orphans() : List.of();
    StackMounts mounts = new StackMounts(in, wanted.services, new OlderManagerMounts(in, stored.services));
    Pending<PlanMountsResponse> knownMounts = Pending.start(mounts::planKnown);
    Set<String> sameSecrets = check.testOnManagers(in, removed).stream().filter(TestedObject::getSameData)
        .map(TestedObject::getName).collect(Collectors.toSet());
    failOnProblems();
    warnOfBridges();
    if (stored.nodes().size() > 1) {
      new GroupLabels(project).socketWarnings(wanted).forEach(this::warn);
    }
    binds.warnings.stream().distinct().forEach(this::warn);
    binds.usedSeeds.forEach((name, changed) -> {
      wanted.secrets.remove(name);
      ConfigSpec config = wanted.configs.remove(name);
      if (config == null ? !sameSecrets.contains(name) : !stored.has(config)) {
        warn(changed);
      }
    });
    mounts.apply(knownMounts.get());
    List<String> staying = removed.isEmpty() ? orphans().stream().map(StoredStack::name).toList() : List.of();
    StackVolumes volumes = new StackVolumes(in, project, wanted.services, stored);
    volumes.check(staying);

    wanted.services.replaceAll((name, spec) ->
        images.choose(wanted.source(name), spec, Optional.ofNullable(stored.services.get(name)).map(Service::getSpec)));
    if (mounts.addAll(images::withLogin)) {
      volumes.check(staying);
    }
    if (isDryRun || wanted.services.values().stream().anyMatch(spec -> !VolumeWriter.mounts(spec).isEmpty())) {
      // Only now are the images and mounts final, which the rules for data depend on.
      List<TestedObject> tested = check.testOnManagers(in, removed);
      failOnProblems();
      if (isDryRun) {
        tested.forEach(object -> in.warn(object.getWarningsList()));
      }
    }
    DeployPreview preview = new DeployPreview(wanted, stored, sameSecrets, images.unbuilt());
    if (isDryRun) {
      List<String> lines = new ArrayList<>();
      removed.forEach(service -> lines.add("Would remove service " + StoredStack.name(service)));
      lines.addAll(preview.objects());
      lines.addAll(mounts.plannedPulls());
      List<String> services = preview.services();
      lines.addAll(volumes.plan(!services.isEmpty()));
      lines.addAll(services);
      List<String> needed =
          submission.isSupported() && !stored.services.isEmpty() ? submission.preview(preview.withStoredObjects()) : List.of();
      removed.forEach(service -> stored.services.remove(StoredStack.name(service)));
      UnusedFiles.find(in, stored, wanted.services.values(), needed).names().forEach(name -> lines.add("Would remove " + name));
      (lines.isEmpty() ? List.of("Nothing would change") : lines).forEach(in.out()::println);
      return;
    }
    WriteOrder order = WriteOrder.of(wanted.services, stored.services, removed, other -> check.accepts(in, other));
    StackWriter writer = new StackWriter(in, wanted, stored, order, mounts.printedWarnings());
    in.warn(preview.replicaResets());
    if (!submission.isSupported()) {
      order.removedFirst().forEach(writer::remove);
    }
    writer.putObjects(sameSecrets);
    volumes.storeHomes();
    Optional<ApplyStackResponse> submitted = submission.isSupported() ? submission.submit(writer.revision()) : Optional.empty();
    submitted.ifPresentOrElse(response -> follow(response, writer), () -> writeServices(writer, preview));
    mounts.checkPulledImages();
  }

  private void follow(ApplyStackResponse response, StackWriter writer) {
    response.getRevision().getStepsList().forEach(step -> StackSubmission.print(in, step));
    in.warn(response.getWarningsList().stream().filter(warning -> !writer.printedWarnings().contains(warning)).toList());
    StackSubmission.printMethods(in, response);
    writer.removeUnusedFiles(response.getNeededFilesList());
    new RevisionProgress(in, project.name(), response).follow(() -> wanted.services.keySet().stream()
        .filter(stored.services::containsKey).map(stored.services::get).toList());
    // A deploy that changes nothing makes only one call.
    if (response.getRevision().getNumber() > 0 && Progress.isWanted(in) && !in.on(StackCommands.QUIET.name())) {
      LossReport.printForStack(in, project.name());
    }
  }

  private void writeServices(StackWriter writer, DeployPreview preview) {
    writer.order().removedFirst().stream().filter(stored.services::containsValue).forEach(writer::remove);
    StackProgress.Deployed deployed = writer.putServices(preview::isUnchanged);
    writer.removeUnusedFiles(List.of());
    StackProgress.follow(in, project.name(), deployed);
  }

  private void failOnProblems() {
    if (!problems.isEmpty()) {
      throw new CommandException(problems.stream().map(Problem::toString).distinct().collect(Collectors.joining("\n")));
    }
  }

  private ProjectBinds translateBinds(Predicate<Path> mayUseInPlace) {
    ProjectBinds binds = new ProjectBinds(project, wanted, stored, mayUseInPlace, in.on(StackCommands.SEND_FILES.name()),
        this::noDirectories, problems);
    binds.translate();
    return binds;
  }

  /** Why the cluster does not support packed directories. Users who cannot see nodes get the managers' error instead. */
  private Optional<String> noDirectories() {
    return olderManager().or(() -> Optional.of("no node has both swarmd and a Docker Engine")
        .filter(_ -> !stored.nodes().isEmpty() && stored.nodes().stream().noneMatch(NodeRules::unpacksDirectories)));
  }

  private Optional<String> olderManager() {
    return new Need(Release.FOURTH, "that").rejection(stored.managers());
  }

  /** The paths that a member of a team may mount; empty for users who may mount all. */
  private Optional<Set<Path>> queryAllowedPaths() {
    try {
      GetRightsResponse rights = in.access().getRights(GetRightsRequest.getDefaultInstance());
      return rights.getAdmin() || rights.getTeamsCount() == 0 ? Optional.empty() : Optional.of(rights.getTeamsList().stream()
          .flatMap(team -> team.getAllow().getMountsList().stream()).map(Path::of).collect(Collectors.toSet()));
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
        throw refused;
      }
      // These managers know no teams.
      return Optional.empty();
    }
  }

  /** A service whose profile is off is still in the files. */
  private List<Service> orphans() {
    Set<String> inFiles = Stream.concat(wanted.services.keySet().stream(),
        project.inactiveServices().stream().map(key -> ServiceTranslation.name(project, key))).collect(Collectors.toSet());
    return stored.services.values().stream().filter(service -> !inFiles.contains(StoredStack.name(service)))
        .filter(service -> !OneOff.is(service.getSpec())).toList();
  }

  /**
   * Earlier releases did not turn a service into a job if only services with a profile wait for it. A mode cannot change, so it
   * is kept; others can wait for the service if it is not restarted after success.
   */
  private ServiceSpec withStoredMode(String name, ServiceSpec spec) {
    Service service = stored.services.get(name);
    Deploy deploy = wanted.source(name).deploy();
    if (service == null || !service.getSpec().hasReplicated() || !spec.hasReplicatedJob() || deploy.mode().isPresent()) {
      return spec;
    }
    ServiceSpec.Builder kept = spec.toBuilder();
    kept.getReplicatedBuilder().setReplicas(spec.getReplicatedJob().getTotalCompletions());
    if (deploy.restart().isEmpty() && deploy.restartPolicy().isEmpty()) {
      kept.getTaskBuilder().clearRestart();
    }
    boolean isAwaited = wanted.services.values().stream().map(ServiceSpec::getAnnotations)
        .anyMatch(other -> StartOrder.of(other).stream().anyMatch(dependency -> dependency.name(other).equals(name)
            && dependency.condition() == StartOrder.Condition.SERVICE_COMPLETED_SUCCESSFULLY));
    return isAwaited && RestartRule.of(kept.getTask()).condition() == RestartPolicy.RestartCondition.ANY ? spec : kept.build();
  }

  private void warnOfBridges() {
    project.networks().forEach((key, network) -> {
      String name = StackSpecs.name(network);
      if (network.driver().filter(StackSpecs.BRIDGE::equals).isPresent() && wanted.networks.containsKey(name)
          && !stored.networks.containsKey(name)) {
        warn(project.problem("is bridge, which connects the containers of one machine only: the stack gets an overlay network; "
            + "write overlay, or leave it out", "networks", key, "driver"));
      }
    });
  }

  private void warn(Problem warning) {
    in.err().println("Warning: " + warning);
  }
}
