package io.swarmd.swarmctl.access;

import io.swarmd.api.v1.GetPolicyResponse;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamQuota;
import io.swarmd.model.resource.Amounts;
import java.util.ArrayList;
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
    List<List<String>> rows = new ArrayList<>(List.of(List.of("TEAM", "CPUS", "MEMORY", "TASKS")));
    for (Team team : stored.getPolicy().getTeamsList()) {
      TeamQuota use = stored.getUsesOrDefault(team.getName(), TeamQuota.getDefaultInstance());
      TeamQuota quota = team.getQuota();
      rows.add(List.of(team.getName(), cell(use.getNanoCpus(), quota.getNanoCpus(), Amounts::cpus),
          cell(use.getMemoryBytes(), quota.getMemoryBytes(), Amounts::bytes),
          cell(use.getTasks(), quota.getTasks(), Long::toString)));
    }
    return rows.stream().map(row -> "# " + padded(rows, row, 0) + padded(rows, row, 1) + padded(rows, row, 2) + row.getLast())
        .toList();
  }

  private static String cell(long used, long quota, LongFunction<String> text) {
    return text.apply(used) + (quota > 0 ? " of " + text.apply(quota) : "");
  }

  private static String padded(List<List<String>> rows, List<String> row, int column) {
    int width = rows.stream().mapToInt(other -> other.get(column).length()).max().orElseThrow();
    return row.get(column) + " ".repeat(width + 2 - row.get(column).length());
  }
}
