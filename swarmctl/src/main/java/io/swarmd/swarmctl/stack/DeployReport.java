package io.swarmd.swarmctl.stack;

import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.TestedObject.Action;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.progress.StackProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the managers' response to a deploy. */
record DeployReport(Invocation in, Project project, StackSpecs wanted) {

  static void failOn(List<Problem> problems) {
    if (!problems.isEmpty()) {
      throw new CommandException(problems.stream().map(Problem::toString).distinct().collect(Collectors.joining("\n")));
    }
  }

  void failIfRejected(DeployStackResponse response) {
    if (response.getOutcome() != Outcome.ACCEPTED) {
      failOn(new Rejections(project, wanted).of(response.getObjectsList()));
      throw new CommandException(String.join("\n", response.getErrorsList()) + "\nNothing was changed.");
    }
  }

  /** For a deploy that is stored. */
  void printChanges(DeployStackResponse response) {
    for (TestedObject object : response.getObjectsList()) {
      if (!isService(object) && object.getAction() == Action.CREATE) {
        in.out().println("Creating " + object.getKind() + " " + object.getName());
      }
      if (!isService(object) && object.getAction() != Action.KEEP) {
        in.warn(labelWarnings(object));
      }
    }
    response.getHomesList().forEach(in.out()::println);
    response.getApplied().getRevision().getStepsList().forEach(step -> print(in, step));
    in.warn(response.getWarningsList());
    printMethods(in, response.getApplied());
    response.getUnusedFilesList().forEach(file -> in.out().println("Removing " + file.getKind() + " " + file.getName()));
    in.out().flush();
  }

  private List<String> labelWarnings(TestedObject object) {
    String name = object.getName();
    return switch (object.getKind()) {
      case StackSpecs.SECRET -> LabelWarnings.of(Target.SECRET, wanted.secrets.get(name).getAnnotations().getLabelsMap());
      case StackSpecs.CONFIG -> LabelWarnings.of(Target.CONFIG, wanted.configs.get(name).getAnnotations().getLabelsMap());
      case StackSpecs.NETWORK -> LabelWarnings.of(Target.NETWORK, wanted.networks.get(name).getAnnotations().getLabelsMap());
      default -> LabelWarnings.of(Target.VOLUME, wanted.volumes.get(name).getAnnotations().getLabelsMap());
    };
  }

  /** For a dry run. */
  void printPlan(DeployStackRequest request, DeployStackResponse response, StoredStack stored, List<DirectoryUpload> uploads) {
    in.warn(response.getWarningsList());
    printMethods(in, response.getApplied());
    List<String> lines = new ArrayList<>();
    DeployRequests.pruned(request, stored.services()).forEach(name -> lines.add("Would remove service " + name));
    for (TestedObject object : response.getObjectsList()) {
      if (!isService(object) && object.getAction() != Action.KEEP && !object.getSameData()) {
        String verb = object.getAction() == Action.CREATE ? "create " : "update ";
        lines.add("Would " + verb + object.getKind() + " " + object.getName());
      }
    }
    response.getPulledImagesList().forEach(image -> lines.add("Would pull " + image + ", and keep each VOLUME that it declares"));
    uploads.forEach(upload -> lines.add("Would upload " + upload.path()));
    lines.addAll(response.getHomesList());
    for (String name : wanted.services.keySet()) {
      if (request.getUnbuiltList().contains(name)) {
        lines.add("Would build the image of service " + name
            + (stored.service(name).isEmpty() ? "" : ", and replace its tasks if the image changes"));
      }
      if (response.containsServiceChanges(name)) {
        lines.add(response.getServiceChangesOrThrow(name));
      }
    }
    response.getUnusedFilesList().forEach(file -> lines.add("Would remove " + file.getKind() + " " + file.getName()));
    (lines.isEmpty() ? List.of("Nothing would change") : lines).forEach(in.out()::println);
  }

  private static boolean isService(TestedObject object) {
    return object.getKind().equals(StackSpecs.SERVICE);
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
  }
}
