package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.function.LongFunction;

/** Prints the quota usage of teams. The lines are comments, so that the output of {@code access show} stays a policy file. */
final class QuotaUsageTable {

  private QuotaUsageTable() {}

  /** No lines while no team has a task. */
  static List<String> of(GetPolicyResponse stored) {
    if (stored.getUsesMap().values().stream().allMatch(use -> use.getTasks() == 0)) {
      return List.of();
    }
    Columns table = Columns.plain(2).line("TEAM", "CPUS", "MEMORY", "TASKS");
    for (Team team : stored.getPolicy().getTeamsList()) {
      TeamQuota use = stored.getUsesOrDefault(team.getName(), TeamQuota.getDefaultInstance());
      TeamQuota quota = team.getQuota();
      table.line(team.getName(), cell(use.getNanoCpus(), quota.getNanoCpus(), Amounts::cpus),
          cell(use.getMemoryBytes(), quota.getMemoryBytes(), Amounts::bytes),
          cell(use.getTasks(), quota.getTasks(), Long::toString));
    }
    return table.text().stream().map("# "::concat).toList();
  }

  private static String cell(long used, long quota, LongFunction<String> text) {
    return text.apply(used) + (quota > 0 ? " of " + text.apply(quota) : "");
  }
}
