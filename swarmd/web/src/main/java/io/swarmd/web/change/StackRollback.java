package io.swarmd.web.change;

import io.swarmd.api.Annotations;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.DeployOptions;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.service.Stack;
import io.swarmd.web.detail.StackRevisions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/** Turns one request into the rollback of a stack, which then continues on the managers. */
final class StackRollback {

  private final Managers managers;
  private final String stack;
  private final StackRevisions revisions;
  private final RollBackStackRequest.Builder request;

  StackRollback(Managers managers, Fields fields) {
    this.managers = managers;
    this.stack = fields.text("stack");
    this.revisions = new StackRevisions(managers, stack);
    this.request = RollBackStackRequest.newBuilder().setStack(stack)
        .setRevision(fields.has("revision") ? fields.number("revision", 1, Long.MAX_VALUE) : 0);
  }

  Action action() {
    List<String> arguments = new ArrayList<>(List.of("stack", "rollback", stack));
    if (request.getRevision() != 0) {
      Collections.addAll(arguments, "--to", Long.toString(request.getRevision()));
    }
    List<StackRevision> history = revisions.history();
    StackRevision newest = history.isEmpty() ? StackRevision.getDefaultInstance() : history.getLast();
    return new Action("stack", Annotations.newBuilder().setName(stack).build(), OptionalLong.of(fingerprint(newest)), arguments,
        () -> plan(newest),
        () -> managers.stacks().rollBackStack(request.build()).getWarningsList(), "Rolling back " + stack + ".");
  }

  /** Another deploy or an update of a single service may change which revision is the last good one. */
  private long fingerprint(StackRevision newest) {
    ListServicesRequest.Builder ofStack = ListServicesRequest.newBuilder();
    ofStack.getFiltersBuilder().putLabels(Stack.LABEL, stack);
    List<String> versions = managers.control().listServices(ofStack.build()).getServicesList().stream()
        .map(service -> service.getId() + " " + service.getSpecVersion().getIndex()).sorted().toList();
    return Integer.toUnsignedLong(Objects.hash(versions.toString(), newest.getNumber()));
  }

  private ChangePlan plan(StackRevision newest) {
    ApplyStackResponse dryRun =
        managers.stacks().rollBackStack(request.clone().setOptions(DeployOptions.newBuilder().setDryRun(true)).build());
    long target = dryRun.getRevision().getRollbackTo();
    // Otherwise two users who confirm at the same time would roll back by two revisions.
    request.setRevision(target);
    return new RollbackPlan(dryRun, newest, revisions.differences(target, 0)).describe();
  }
}
