package io.swarmd.model.access;

import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.task.TaskStates;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/** The amount of a team's quota that tasks use (docs/reference/teams/quotas.md, 7.1). Pure. */
public record QuotaUse(long nanoCpus, long memoryBytes, long tasks) {

  public static final QuotaUse NONE = new QuotaUse(0, 0, 0);

  /** One task counts as 4 TiB and some 4,400 CPUs at most, so that sums cannot overflow. */
  private static final long MAX_AMOUNT = 1L << 42;

  /** One task. Admins may leave out limits; then its reservations count. */
  public static QuotaUse of(TaskSpec task) {
    ResourceRequirements asked = task.getResources();
    return new QuotaUse(Math.clamp(Math.max(asked.getLimits().getNanoCpus(), asked.getReservations().getNanoCpus()), 0,
        MAX_AMOUNT),
        Math.clamp(Math.max(asked.getLimits().getMemoryBytes(), asked.getReservations().getMemoryBytes()), 0, MAX_AMOUNT), 1);
  }

  /**
   * The tasks of one slot together. A task and its successor count once, or a full team could not update. Further tasks count in
   * full, or tasks that are slow to stop could be piled up.
   */
  public static QuotaUse ofSlot(Collection<QuotaUse> tasks) {
    QuotaUse sum = tasks.stream().reduce(NONE, QuotaUse::plus);
    return tasks.size() < 2 ? sum : sum.minus(tasks.stream().reduce(sum, QuotaUse::min));
  }

  /** What one more task of this size adds to a slot with these. */
  public QuotaUse addedTo(Collection<QuotaUse> slot) {
    return slot.isEmpty() ? this : ofSlot(Stream.concat(slot.stream(), Stream.of(this)).toList()).minus(ofSlot(slot));
  }

  /** A task counts from assignment until it terminates. One abandoned on a down node does not: that may take a day. */
  public static boolean counts(Task task, boolean nodeIsDown) {
    return TaskStates.onAgent(task) && (TaskStates.wanted(task) || !nodeIsDown);
  }

  public static boolean isLimited(Team team) {
    TeamQuota quota = team.getQuota();
    return quota.getNanoCpus() > 0 || quota.getMemoryBytes() > 0 || quota.getTasks() > 0;
  }

  public QuotaUse plus(QuotaUse other) {
    return new QuotaUse(nanoCpus + other.nanoCpus, memoryBytes + other.memoryBytes, tasks + other.tasks);
  }

  public QuotaUse minus(QuotaUse other) {
    return new QuotaUse(nanoCpus - other.nanoCpus, memoryBytes - other.memoryBytes, tasks - other.tasks);
  }

  public QuotaUse times(long count) {
    long bounded = Math.clamp(count, 0, Long.MAX_VALUE / 2 / MAX_AMOUNT);
    return new QuotaUse(nanoCpus * bounded, memoryBytes * bounded, tasks * bounded);
  }

  private QuotaUse min(QuotaUse other) {
    return new QuotaUse(Math.min(nanoCpus, other.nanoCpus), Math.min(memoryBytes, other.memoryBytes),
        Math.min(tasks, other.tasks));
  }

  /**
   * Why a team with this usage has no room for more, such as {@code team shop: 8 of 8 CPUs used}. The numbers come first, as
   * docker shows 30 characters. A request that adds nothing fits even a reduced quota.
   */
  public Optional<String> rejection(Team team, QuotaUse more) {
    TeamQuota quota = team.getQuota();
    if (exceeds(nanoCpus, more.nanoCpus, quota.getNanoCpus())) {
      return text(team, Amounts.cpus(nanoCpus) + " of " + Amounts.cpus(quota.getNanoCpus()) + " CPUs used",
          nanoCpus < quota.getNanoCpus(), Amounts.cpus(more.nanoCpus));
    }
    if (exceeds(memoryBytes, more.memoryBytes, quota.getMemoryBytes())) {
      return text(team, Amounts.bytes(memoryBytes) + " of " + Amounts.bytes(quota.getMemoryBytes()) + " of memory used",
          memoryBytes < quota.getMemoryBytes(), Amounts.bytes(more.memoryBytes));
    }
    return exceeds(tasks, more.tasks, quota.getTasks())
        ? text(team, tasks + " of " + quota.getTasks() + " tasks used", tasks < quota.getTasks(), Long.toString(more.tasks))
        : Optional.empty();
  }

  private static boolean exceeds(long used, long more, long quota) {
    return quota > 0 && more > 0 && more > quota - used;
  }

  private static Optional<String> text(Team team, String used, boolean someLeft, String more) {
    return Optional.of("team " + team.getName() + ": " + used + (someLeft ? ", " + more + " more needed" : ""));
  }
}
