package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Detects that the proxies suddenly count many more errors for a new version than they did for the old one. */
final class ErrorBurst {

  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final int MIN_ERRORS = 5;
  private static final double MARGIN = 0.2;

  private record Increase(Instant at, Counts counts) {}

  private final Map<String, Counts> last = new HashMap<>();
  private final Deque<Increase> increases = new ArrayDeque<>();

  Optional<String> read(List<Task> tasks, RequestCounts counts, double oldRatio, Instant now) {
    for (Task task : tasks) {
      counts.of(task.getId()).ifPresent(total -> {
        increases.add(new Increase(now, total.since(last.getOrDefault(task.getId(), new Counts(0, 0)))));
        last.put(task.getId(), total);
      });
    }
    increases.removeIf(increase -> increase.at().isBefore(now.minus(WINDOW)));
    Counts recent = increases.stream().map(Increase::counts).reduce(new Counts(0, 0), Counts::plus);
    if (recent.bad() < MIN_ERRORS || recent.bad() <= (oldRatio + MARGIN) * recent.all()) {
      return Optional.empty();
    }
    return Optional.of("failed " + recent.bad() + " of its last " + recent.all() + " requests");
  }
}
