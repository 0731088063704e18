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
 * Compares the error rate of the new version's tasks with that of the others (docs/reference/orchestration/rollouts.md, 23.4.4).
 * Only the increase between two readings counts, and only if both groups have reported: the old tasks' counters started long
 * before.
 */
final class ErrorRate {

  private static final int LEAST_REQUESTS = 100;
  private static final double MARGIN = 0.01;
  /** Keeps rounding errors from turning a difference of exactly one point into a failure. */
  private static final double ROUNDING = 1e-9;
  private static final Counts NOTHING = new Counts(0, 0);

  private Map<String, Counts> last = Map.of();
  private Counts ofTrial = NOTHING;
  private Counts ofOthers = NOTHING;
  private Optional<String> silent = Optional.empty();

  void read(List<Task> onTrial, List<Task> others, RequestCounts counts) {
    Map<String, Counts> now = new HashMap<>();
    Optional<Counts> trialRise = rise(onTrial, counts, now);
    int reporting = now.size();
    Optional<Counts> othersRise = others.isEmpty() ? Optional.of(NOTHING) : rise(others, counts, now);
    if (trialRise.isPresent() && othersRise.isPresent()) {
      ofTrial = ofTrial.plus(trialRise.get());
      ofOthers = ofOthers.plus(othersRise.get());
    }
    if (reporting < onTrial.size()) {
      silent = Optional.of("tasks of the new version report no error counters");
    } else if (reporting == now.size() && !others.isEmpty()) {
      silent = Optional.of("the other tasks report no error counters");
    } else {
      silent = Optional.empty();
    }
    last = now;
  }

  /** Empty if none of the tasks was read twice. */
  private Optional<Counts> rise(List<Task> tasks, RequestCounts counts, Map<String, Counts> read) {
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

  private static double share(Counts counts) {
    return counts.all() == 0 ? 0 : (double) counts.bad() / counts.all();
  }

  /** Why the new version is worse, if it is. */
  Optional<String> failure() {
    if (ofTrial.all() < LEAST_REQUESTS || share(ofTrial) <= share(ofOthers) + MARGIN + ROUNDING) {
      return Optional.empty();
    }
    return Optional.of(String.format(Locale.ROOT,
        "errors in %.1f%% of %d requests to the new version, and in %.1f%% of %d to the other tasks",
        100 * share(ofTrial), ofTrial.all(), 100 * share(ofOthers), ofOthers.all()));
  }

  /** Explains why the new version cannot be judged yet. */
  Optional<String> doubt() {
    return silent.or(() -> ofTrial.all() >= LEAST_REQUESTS ? Optional.empty()
        : Optional.of("it has had fewer than " + LEAST_REQUESTS + " requests"));
  }
}
