package io.swarmd.stacks.plan;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure.Reason;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackEditor;
import io.swarmd.stacks.revision.StackView;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Ends the deploy in progress for a new revision, and finds what a failure of the new one restores. */
final class Succession {

  private Succession() {}

  /** Returns the base of the new revision; 0 for a new stack. */
  static long prepare(StackEditor stack, Target target) {
    Optional<StackRevision> open = stack.view().newest().filter(StackRecord::isActive);
    open.ifPresent(revision -> end(stack, revision, target));
    long base = open.filter(revision -> revision.getState() == State.APPLYING).map(StackRevision::getBase).orElse(0L);
    // The undo of a restore returns the data of the interrupted deploy, and so needs its services.
    return base == 0 || target.restored().isPresent() ? recordCurrent(stack) : base;
  }

  private static void end(StackEditor stack, StackRevision open, Target target) {
    if (open.getState() == State.WATCHING && target.rollbackTo() == 0) {
      stack.end(open.getNumber(), State.SUCCEEDED);
      stack.removeOldTasks();
    } else if (open.getState() == State.RESTORING) {
      stack.end(open.getNumber(), State.FAILED);
    } else {
      String cause = target.restored().map(_ -> "a restore").orElse(target.isRollback() ? "a rollback" : "a later deploy");
      stack.end(open.getNumber(), State.SUPERSEDED).getFailureBuilder().setReason(Reason.LATER_DEPLOY)
          .setMessage(cause + " replaced it");
      stack.discardTrials(cause);
    }
  }

  /** Other clients may have changed the stack since its last revision. */
  private static long recordCurrent(StackEditor stack) {
    StackView view = stack.view();
    Map<String, ServiceSpec> current = view.currentSpecs();
    if (current.isEmpty()) {
      return 0;
    }
    Optional<StackRevision> newest = view.newest();
    Optional<Long> same = newest.stream().flatMap(revision -> Stream.of(revision.getNumber(), revision.getBase()))
        .filter(number -> number != 0 && Specs.isSameStack(view.specs(number), current))
        .max(Comparator.comparing(number -> stack.revision(number).getGood()));
    long number = same.orElseGet(() -> stack.add(StackRevision.newBuilder().setState(State.RECORDED)
        .setChanges(newest.isPresent() ? "changes outside a completed deploy" : "the existing stack")));
    // The remains of a failed update are not good just because they run. A first deploy may have been only slow.
    if (newest.filter(revision -> revision.hasFailure() && !revision.getRestored() && revision.getBase() != 0).isEmpty()
        && view.services().stream().filter(service -> !Specs.isJob(service.getSpec()))
            .allMatch(service -> new ServiceTasks(service, view.store()).isConverged())) {
      stack.revision(number).setGood(true);
    }
    stack.snapshot(number);
    return number;
  }
}
