package io.swarmd.orchestrator.rollout;

import io.swarmd.api.Task;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the error rate of the new version's tasks with that of the others (docs/reference/orchestration/rollouts.md, 23.4).
 * Only the increase between two readings counts, and only if both groups have reported: the old tasks' counters started long
 * before.
 */
final class ErrorRate {

  private static final int MIN_REQUESTS = 100;
  private static final double MARGIN = 0.01;
  /** Keeps rounding errors from turning a difference of exactly one point into a failure. */
  private static final double ROUNDING = 1e-9;
  private static final Counts NOTHING = new Counts(0, 0);

  private Map<String, Counts> last = Map.of();
  private Counts trialCounts = NOTHING;
  private Counts baselineCounts = NOTHING;
  private Optional<String> missingCounters = Optional.empty();

  void read(List<Task> onTrial, List<Task> others, RequestCounts counts) {
    Map<String, Counts> now = new HashMap<>();
    Optional<Counts> trialRise = increase(onTrial, counts, now);
    int reporting = now.size();
    Optional<Counts> othersRise = others.isEmpty() ? Optional.of(NOTHING) : increase(others, counts, now);
    if (trialRise.isPresent() && othersRise.isPresent()) {
      trialCounts = trialCounts.plus(trialRise.get());
      baselineCounts = baselineCounts.plus(othersRise.get());
    }
    if (reporting < onTrial.size()) {
      missingCounters = Optional.of("tasks of the new version report no error counters");
    } else if (reporting == now.size() && !others.isEmpty()) {
      missingCounters = Optional.of("the other tasks report no error counters");
    } else {
      missingCounters = Optional.empty();
    }
    last = now;
  }

  /** Empty if none of the tasks was read twice. */
  private Optional<Counts> increase(List<Task> tasks, RequestCounts counts, Map<String, Counts> read) {
    Optional<Counts> all = Optional.empty();
    for (Task task : tasks) {
      Optional<Counts> now = counts.of(task.getId());
      now.ifPresent(known -> read.put(task.getId(), known));
      Counts before = last.get(task.getId());
      if (now.isPresent() && before != null) {
        all = Optional.of(all.orElse(NOTHING).plus(now.get().since(before)));
      }
    }
    return all;
  }

  private static double errorRatio(Counts counts) {
    return counts.all() == 0 ? 0 : (double) counts.bad() / counts.all();
  }

  /** Why the new version is worse, if it is. */
  Optional<String> failure() {
    if (trialCounts.all() < MIN_REQUESTS || errorRatio(trialCounts) <= errorRatio(baselineCounts) + MARGIN + ROUNDING) {
      return Optional.empty();
    }
    return Optional.of(String.format(Locale.ROOT,
        "errors in %.1f%% of %d requests to the new version, and in %.1f%% of %d to the other tasks",
        100 * errorRatio(trialCounts), trialCounts.all(), 100 * errorRatio(baselineCounts), baselineCounts.all()));
  }

  /** Explains why the new version cannot be judged yet. */
  Optional<String> inconclusiveReason() {
    return missingCounters.or(() -> trialCounts.all() >= MIN_REQUESTS ? Optional.empty()
        : Optional.of("it has had fewer than " + MIN_REQUESTS + " requests"));
  }
}
