package io.swarmd.web.change;

import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.stack.RevisionText;
import io.swarmd.model.stack.StackRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes the managers' dry run of a stack's rollback. Pure.
 *
 * @param differences from the target revision to the current services
 */
record RollbackPlan(ApplyStackResponse dryRun, StackRevision newest, Map<String, List<SpecDifference>> differences) {

  private static final Set<String> NOT_REVERTED = Set.of("replicas", "force update");

  ChangePlan describe() {
    StackRevision planned = dryRun.getRevision();
    ChangePlan.Builder plan =
        ChangePlan.newBuilder().addAllWarnings(planned.getNotesList()).addAllWarnings(dryRun.getWarningsList());
    if (planned.hasFailure()) {
      return plan.setRefusal(planned.getFailure().getMessage()).build();
    }
    List<String> changes = planned.getStepsList().stream().flatMap(step -> sentence(step).stream()).toList();
    if (!changes.isEmpty()) {
      plan.addChanges("Rolls back to revision " + planned.getRollbackTo() + ". Runs no jobs and reverts no data.");
    } else if (dryRun.getUnchanged()) {
      return plan.setRefusal("A rollback to revision " + planned.getRollbackTo() + " would change nothing.").build();
    } else {
      // This clears the status of a failed deploy.
      plan.addChanges("Keeps revision " + planned.getRollbackTo() + " as the intended one. No service changes.");
    }
    if (StackRecord.isActive(newest)) {
      plan.addWarnings("This supersedes the deploy of revision " + newest.getNumber() + ", which is in progress.");
    }
    planned.getStepsList().forEach(step -> RevisionText.noOverlap(step).ifPresent(plan::addWarnings));
    return plan.addAllChanges(changes).build();
  }

  private Optional<String> sentence(DeployStep step) {
    return switch (step.getAction()) {
      case CREATE -> Optional.of("Creates service " + step.getName() + ".");
      case UPDATE -> Optional.of("Updates service " + step.getName() + revertedFields(step.getName()) + ".");
      case REMOVE -> Optional.of("Removes service " + step.getName() + ".");
      case KEEP, UNRECOGNIZED -> Optional.empty();
    };
  }

  private String revertedFields(String service) {
    String fields = differences.getOrDefault(service, List.of()).stream().filter(one -> !NOT_REVERTED.contains(one.field()))
        .map(one -> new SpecDifference(one.field(), /* before= */ one.after(), /* after= */ one.before(), one.open())
            .summary())
        .collect(Collectors.joining(", "));
    return fields.isEmpty() ? "" : ": " + fields;
  }
}
