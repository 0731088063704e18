package io.swarmd.swarmctl.stack;

import com.google.protobuf.BoolValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.PrepareDeployRequest;
import io.swarmd.api.v1.PrepareDeployResponse;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.compose.project.Project;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.release.Release;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.InterruptNotice;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.service.progress.StackProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Submits the services of a stack to the managers as one revision. */
final class StackSubmission {

  /** Managers may ask a registry for each service. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Invocation in;
  private final Project project;
  private final DeployOptions options;
  private boolean isSupported;

  StackSubmission(Invocation in, Project project) {
    this.in = in;
    this.project = project;
    this.options = RevisionProgress.options(in).toBuilder().setAcceptChanges(in.on(StackCommands.ACCEPT.name())).build();
  }

  /** The first call of a deploy. If that changes nothing, the response answers all others. */
  void prepare(StackSpecs wanted) {
    PrepareDeployRequest request = ExpectedDeploy.of(in, project, wanted).setApply(request(List.of())).build();
    try {
      PrepareDeployResponse prepared = in.deployPreparation().withDeadlineAfter(TIMEOUT).prepareDeploy(request);
      in.usePrepared(prepared.getResponsesMap());
      isSupported = !prepared.getHasOlderManager();
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() == Status.Code.UNAVAILABLE) {
        throw failed;
      }
      // The deploy's own calls report other errors.
      isSupported = failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED;
    }
  }

  /** False for managers before 0.6, and for Docker's. */
  boolean isSupported() {
    if (!isSupported && in.on(StackCommands.VERIFY.name())) {
      throw new CommandException(StackCommands.VERIFY.name() + " needs swarmd " + Release.SIXTH + " or later on all managers");
    }
    return isSupported;
  }

  /** Empty if the stack is too large for a revision. */
  Optional<ApplyStackResponse> submit(List<RevisionService> services) {
    ApplyStackRequest request = request(services).build();
    try (InterruptNotice _ = new InterruptNotice(in,
        "Interrupted: managers apply all of this deploy or none of it; see 'stack history " + project.name() + "'")) {
      return Optional.of(
          RevisionProgress.retry(in, project.name(), () -> in.stacks().withDeadlineAfter(TIMEOUT).applyStack(request)));
    } catch (StatusRuntimeException failed) {
      if (!ReasonCode.TOO_LARGE.matches(ReasonTrailer.read(failed), failed.getMessage())
          && failed.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw failed;
      }
      in.warn(List.of("this deploy is neither verified nor recorded: " + FailureReason.of(failed.getStatus())));
      return Optional.empty();
    }
  }

  private ApplyStackRequest.Builder request(List<RevisionService> services) {
    ApplyStackRequest.Builder request = ApplyStackRequest.newBuilder().setStack(project.name()).addAllServices(services)
        .setPrune(in.on(StackCommands.PRUNE.name())).setOptions(options);
    project.inactiveServices().forEach(key -> request.addNotPruned(ServiceTranslation.name(project, key)));
    if (in.given(StackCommands.VERIFY.name())) {
      request.setVerify(BoolValue.of(in.on(StackCommands.VERIFY.name())));
    }
    return request;
  }

  /** Prints how managers would replace the tasks. Returns the names of the files that revisions need. */
  List<String> preview(List<ServiceSpec> specs) {
    ApplyStackRequest.Builder request =
        request(specs.stream().map(spec -> RevisionService.newBuilder().setSpec(spec).build()).toList());
    request.getOptionsBuilder().setDryRun(true);
    try {
      ApplyStackResponse plan = in.stacks().withDeadlineAfter(TIMEOUT).applyStack(request.build());
      printMethods(in, plan);
      if (plan.getRevision().hasFailure()) {
        in.warn(List.of(plan.getRevision().getFailure().getMessage()));
      }
      return plan.getNeededFilesList();
    } catch (StatusRuntimeException needsNewObjects) {
      in.warn(List.of("cannot tell yet which services would stop first: " + FailureReason.of(needsNewObjects.getStatus())));
      return List.of();
    }
  }

  /** Prints the line of one step. */
  static void print(Invocation in, DeployStep step) {
    String id = " (id: " + step.getServiceId() + ")";
    switch (step.getAction()) {
      case CREATE -> in.out().println("Creating service " + step.getName());
      case UPDATE -> in.out().println("Updating service " + step.getName() + id);
      case REMOVE -> in.out().println("Removing service " + step.getName());
      case KEEP, UNRECOGNIZED -> {
        if (!in.writesToTerminal() || !StackProgress.isDrawn(in)) {
          in.out().println("Service " + step.getName() + " is up to date" + id);
        }
      }
    }
    in.out().flush();
  }

  static void printMethods(Invocation in, ApplyStackResponse plan) {
    if (in.on(StackCommands.QUIET.name())) {
      return;
    }
    plan.getRevision().getStepsList().stream().flatMap(step -> RevisionText.noOverlap(step).stream()).map(VisibleText::value)
        .forEach(in.err()::println);
    if (plan.getSuggestsVerify()) {
      in.err().println("Hint: deploy this stack once with " + StackCommands.VERIFY.name()
          + ", and its old version will serve until a new one works");
    }
  }
}
