package io.swarmd.model.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.SetBackupPolicyRequest;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.schedule.InvalidScheduleException;
import java.util.List;
import java.util.Optional;

/** The setting that backs up all data of a stack or of the swarm (docs/services/stack-backups.md). Pure. */
public final class BackupPolicies {

  /** The resource's id and kind. */
  public static final String ID = "swarmd.backup-policy";
  public static final Extension EXTENSION = InternalResources.extension(ID, "The stacks that managers back up");
  public static final String DEFAULT_SCHEDULE = "0 3 * * *";

  private BackupPolicies() {}

  public static BackupPolicy read(Optional<Resource> stored) {
    return InternalResources.read(stored, BackupPolicy.getDefaultInstance());
  }

  /** The resource to store. */
  public static Resource with(BackupPolicy policy, Optional<Resource> stored) {
    return InternalResources.with(ID, ID, ID, policy, stored);
  }

  /** @param stack empty for the swarm's own setting */
  public static Optional<VolumeBackupPlan> planOf(BackupPolicy policy, String stack) {
    return Optional.of(policy.getStacksOrDefault(stack, policy.getSwarm())).filter(plan -> !plan.getSchedule().isEmpty());
  }

  /** The plan that a request enables. It has no target unless the request or the stack's earlier setting names one. */
  public static VolumeBackupPlan requested(BackupPolicy policy, SetBackupPolicyRequest request) {
    VolumeBackupPlan before = request.getStack().isEmpty() ? policy.getSwarm()
        : policy.getStacksOrDefault(request.getStack(), VolumeBackupPlan.getDefaultInstance());
    // Merging skips empty fields.
    return VolumeBackupPlan.newBuilder().setSchedule(DEFAULT_SCHEDULE).setKeep(BackupLabels.DEFAULT_KEEP)
        .setTests(RestoreTests.WEEKLY).mergeFrom(before)
        .mergeFrom(VolumeBackupPlan.newBuilder().setSchedule(request.getSchedule().strip()).setTests(request.getTests().strip())
            .setTarget(request.getTarget().strip()).setKeep(request.getKeep().strip()).build()).build();
  }

  /** Returns why managers reject a plan. */
  public static Optional<String> validate(VolumeBackupPlan plan) {
    try {
      BackupLabels.schedule(plan);
    } catch (InvalidScheduleException unreadable) {
      return Optional.of("schedule: " + unreadable.getMessage());
    }
    if (!List.of(RestoreTests.WEEKLY, RestoreTests.NEVER).contains(plan.getTests())) {
      return Optional.of("tests: write " + RestoreTests.WEEKLY + " or " + RestoreTests.NEVER);
    }
    return RetentionPolicy.parse(plan.getKeep()).isPresent() ? Optional.empty() : Optional.of("keep: " + BackupLabels.KEEP_HINT);
  }

  public static BackupPolicy enabled(BackupPolicy policy, String stack, VolumeBackupPlan plan) {
    return (stack.isEmpty() ? policy.toBuilder().setSwarm(plan) : policy.toBuilder().putStacks(stack, plan)).build();
  }

  /** Without the swarm's setting, no stack needs an exemption from it. */
  public static BackupPolicy disabled(BackupPolicy policy, String stack) {
    BackupPolicy.Builder next = stack.isEmpty() ? policy.toBuilder().clearSwarm()
        : policy.toBuilder().putStacks(stack, VolumeBackupPlan.getDefaultInstance());
    if (!next.hasSwarm()) {
      List<String> exempt =
          next.getStacksMap().keySet().stream().filter(name -> next.getStacksOrThrow(name).getSchedule().isEmpty()).toList();
      exempt.forEach(next::removeStacks);
    }
    return next.build();
  }
}
