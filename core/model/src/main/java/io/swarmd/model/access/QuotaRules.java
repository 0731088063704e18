package io.swarmd.model.access;

import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Rejects members' services that can never fit their team's quota (docs/reference/teams/quotas.md, 7.3). {@link MemberFields}
 * rejects the fields and labels that would lift a limit. Pure.
 */
public final class QuotaRules {

  /** How many tasks a service may request beyond the whole quota. They stay pending in the store. */
  static final long MAX_PENDING = 100;

  /** Limits a service's tasks if the quota has no task limit, and a job's completions, whose tasks are all kept. */
  static final long MAX_TASKS = 10_000;

  private QuotaRules() {}

  /** What the team may not do, to follow {@code team shop may not}; empty if the spec is fine. */
  public static Optional<String> rejection(Team team, ServiceSpec spec) {
    TeamQuota quota = team.getQuota();
    ResourceRequirements requested = spec.getTask().getResources();
    Resources limits = requested.getLimits();
    return missingLimits(quota, limits)
        .or(() -> tooMuch(quota.getNanoCpus(), limits.getNanoCpus(), requested.getReservations().getNanoCpus(),
            amount -> Amounts.cpus(amount) + " CPUs"))
        .or(() -> tooMuch(quota.getMemoryBytes(), limits.getMemoryBytes(), requested.getReservations().getMemoryBytes(),
            amount -> Amounts.bytes(amount) + " of memory"))
        .or(() -> tooMany(team, spec));
  }

  private static Optional<String> missingLimits(TeamQuota quota, Resources limits) {
    boolean cpus = quota.getNanoCpus() > 0 && limits.getNanoCpus() <= 0;
    boolean memory = quota.getMemoryBytes() > 0 && limits.getMemoryBytes() <= 0;
    if (!cpus && !memory) {
      return Optional.empty();
    }
    List<String> lines = new ArrayList<>();
    List<String> flags = new ArrayList<>();
    if (cpus) {
      String example = Amounts.cpus(Math.min(quota.getNanoCpus(), 500_000_000));
      lines.add("cpus: \"" + example + "\"");
      flags.add("--limit-cpu " + example);
    }
    if (memory) {
      String example = Amounts.compactBytes(Math.min(quota.getMemoryBytes(), 256 << 20));
      lines.add("memory: " + example);
      flags.add("--limit-memory " + example);
    }
    return Optional.of("run tasks without limits, as it has a quota: add deploy: {resources: {limits: {"
        + String.join(", ", lines) + "}}} to the service, or " + String.join(" ", flags));
  }

  private static Optional<String> tooMuch(long quota, long limit, long reserved, LongFunction<String> text) {
    if (quota <= 0) {
      return Optional.empty();
    }
    if (limit > quota) {
      return Optional.of("have a task with a limit of " + text.apply(limit) + ": its whole quota is " + text.apply(quota));
    }
    return reserved <= limit ? Optional.empty()
        : Optional.of("reserve " + text.apply(reserved) + " for a task with a limit of " + text.apply(limit));
  }

  private static Optional<String> tooMany(Team team, ServiceSpec spec) {
    TeamQuota quota = team.getQuota();
    Resources limits = spec.getTask().getResources().getLimits();
    long fitting = Math.min(quota.getTasks() > 0 ? quota.getTasks() : Long.MAX_VALUE, Math.min(
        fitting(quota.getNanoCpus(), limits.getNanoCpus()), fitting(quota.getMemoryBytes(), limits.getMemoryBytes())));
    long ceiling = Math.max(MAX_TASKS, quota.getTasks());
    long completions = spec.getReplicatedJob().getTotalCompletions();
    if (Long.compareUnsigned(completions, ceiling) > 0) {
      return Optional.of("have a job with " + Long.toUnsignedString(completions) + " completions: " + ceiling
          + " is the maximum");
    }
    long concurrent = spec.getReplicatedJob().getMaxConcurrent();
    long atOnce = concurrent > 0 && concurrent < completions ? concurrent : completions;
    long maximum = Math.min(ceiling - MAX_PENDING, fitting) + MAX_PENDING;
    String why = fitting >= maximum ? maximum + " is the maximum"
        : "its quota allows " + fitting + " such tasks, and " + (maximum - fitting) + " more may be pending";
    return above(spec.getReplicated().getReplicas(), maximum, "replicas")
        .or(() -> above(atOnce, maximum, "tasks of a job at once"))
        .or(() -> above(Scaling.of(spec).map(Scaling::max).orElse(0L), maximum, "replicas by scaling"))
        .or(() -> above(Schedule.of(spec.getAnnotations()).map(schedule -> schedule.replicas().orElse(0)).orElse(0L), maximum,
            "replicas by a schedule"))
        .map(what -> what + ": " + why);
  }

  private static long fitting(long quota, long limit) {
    return quota > 0 ? quota / limit : Long.MAX_VALUE;
  }

  private static Optional<String> above(long requested, long maximum, String what) {
    return Long.compareUnsigned(requested, maximum) > 0 ? Optional.of("have " + Long.toUnsignedString(requested) + " " + what)
        : Optional.empty();
  }
}
