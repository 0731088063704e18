package io.swarmd.swarmctl.stack;

import com.google.common.collect.Maps;
import com.google.protobuf.BoolValue;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.compose.project.Project;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.status.LossReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Runs {@code stack deploy}: it translates the files, builds and uploads the images, and submits one request. */
final class StackDeployment {

  private final Invocation in;
  private final Project project;
  private final StackTranslation translation;
  private final StackSpecs wanted;
  private final StoredStack stored;
  private final ServiceImages images;
  private final DeployReport report;

  private StackDeployment(Invocation in, Project project) {
    this.in = in;
    this.project = project;
    this.translation = new StackTranslation(in, project);
    this.wanted = translation.specs();
    this.images = new ServiceImages(in, project, !in.on(StackCommands.DRY_RUN.name()));
    // Connects first, so that a failure or a password prompt comes once.
    in.control();
    images.prefetch(wanted.services.values());
    this.stored = new StoredStack(in, project, wanted);
    this.report = new DeployReport(in, project, wanted);
  }

  static void run(Invocation in, Project project) {
    Flag resolve = StackCommands.RESOLVE;
    if (in.given(resolve.name()) && !resolve.values().contains(in.text(resolve.name()))) {
      throw resolve.refusal(in.text(resolve.name()), "must be always, changed or never");
    }
    new StackDeployment(in, project).deploy();
  }

  private void deploy() {
    requireCurrentManagers();
    translation.adaptTo(stored);
    StackSubmission submission = new StackSubmission(in);
    boolean isDryRun = in.on(StackCommands.DRY_RUN.name());
    List<DirectoryUpload> missing = translation.uploads().stream().filter(upload -> upload.isMissing(in)).toList();
    if (!isDryRun && (images.mayBuild() || !missing.isEmpty())) {
      // A build or an upload may take minutes, so mistakes are reported before it.
      report.failIfRejected(submission.submit(request().setSkipImages(true).build()));
    }
    wanted.services.replaceAll((name, spec) ->
        images.withLogin(images.choose(wanted.source(name), spec, stored.service(name).map(Service::getSpec))));
    if (!isDryRun) {
      // Unused images are swept, so those that were present are checked again after a build.
      (images.mayBuild() ? translation.uploads() : missing).forEach(upload -> upload.send(in));
    }
    DeployStackRequest request = request().addAllUnbuilt(images.unbuilt()).addAllNotUploaded(images.notUploaded()).build();
    DeployStackResponse response = submission.submit(request);
    report.failIfRejected(response);
    in.warn(translation.warnings(stored));
    if (isDryRun) {
      report.printPlan(request, response, stored, missing);
    } else {
      report.printChanges(response);
      follow(response.getApplied());
      warnOfPulledImages(response);
    }
  }

  private void requireCurrentManagers() {
    stored.managers().requireFor("a stack deploy");
    if (stored.hasDockerManager()) {
      throw new CommandException("this manager is a Docker Engine, which cannot verify a deploy or pin its volumes: use "
          + "'docker stack deploy'");
    }
  }

  private DeployStackRequest.Builder request() {
    DeployStackRequest.Builder request = translation.request().setOnManager(in.isOnManager());
    request.getApplyBuilder().setPrune(in.on(StackCommands.PRUNE.name())).setOptions(RevisionProgress.options(in).toBuilder()
        .setAcceptChanges(in.on(StackCommands.ACCEPT.name())).setDryRun(in.on(StackCommands.DRY_RUN.name())));
    if (in.given(StackCommands.VERIFY.name())) {
      request.getApplyBuilder().setVerify(BoolValue.of(in.on(StackCommands.VERIFY.name())));
    }
    return request;
  }

  private void follow(ApplyStackResponse applied) {
    new RevisionProgress(in, project.name(), applied).follow(() -> deployedServices(applied));
    if (applied.getRevision().getNumber() > 0 && RevisionProgress.isWanted(in) && !in.on(StackCommands.QUIET.name())) {
      LossReport.printForStack(in, project.name());
    }
  }

  /** In dependency order. They are read again unless managers have found that nothing changes. */
  private List<Service> deployedServices(ApplyStackResponse applied) {
    Collection<Service> current = applied.getUnchanged() ? stored.services() : StackCommands.services(in, project.name());
    Map<String, Service> byName = Maps.uniqueIndex(current, StoredStack::name);
    return wanted.services.keySet().stream().filter(byName::containsKey).map(byName::get).toList();
  }

  /** Tasks may have pulled the images that no node had. Only now can managers name each VOLUME that has no mount. */
  private void warnOfPulledImages(DeployStackResponse response) {
    if (response.getHasUnknownImages()) {
      PlanMountsRequest request = PlanMountsRequest.newBuilder().addAllServices(wanted.services.values()).build();
      in.warn(in.stackMounts().planMounts(request).getWarningsList().stream()
          .filter(warning -> !response.getWarningsList().contains(warning)).toList());
    }
  }
}
