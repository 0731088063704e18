package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Detects that the proxies suddenly count many more errors for a service than they did before a deploy. */
final class ErrorBurst {

  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final int MIN_ERRORS = 5;
  private static final double MARGIN = 0.2;

  /** Totals or increases. */
  private record Reading(Instant at, Counts counts, Map<Page, Long> pages) {

    static final Reading NONE = new Reading(Instant.MIN, new Counts(0, 0), Map.of());

    Reading since(Reading before) {
      Map<Page, Long> more = new LinkedHashMap<>();
      pages.forEach((page, count) -> more.put(page, count - before.pages().getOrDefault(page, 0L)));
      more.values().removeIf(count -> count <= 0);
      return new Reading(at, counts.since(before.counts()), more);
    }
  }

  private final Map<String, Reading> last = new HashMap<>();
  private final Deque<Reading> increases = new ArrayDeque<>();

  /** @param areNew whether the tasks have had no requests before the first reading */
  void read(List<Task> tasks, RequestCounts counts, boolean areNew, Instant now) {
    for (Task task : tasks) {
      counts.of(task.getId()).ifPresent(total -> {
        Map<Page, Long> pages = new LinkedHashMap<>();
        counts.failedPages(task.getId()).forEach(failed -> pages.put(Page.of(failed), failed.getCount()));
        Reading totals = new Reading(now, total, pages);
        increases.add(totals.since(last.getOrDefault(task.getId(), areNew ? Reading.NONE : totals)));
        last.put(task.getId(), totals);
      });
    }
    increases.removeIf(increase -> increase.at().isBefore(now.minus(WINDOW)));
  }

  /** What has been read so far does not count. */
  void ignoreErrors() {
    increases.clear();
  }

  /** Those that have failed in the last seconds. */
  List<Page> failedPages() {
    return increases.stream().flatMap(increase -> increase.pages().keySet().stream()).distinct().toList();
  }

  /** @param isKnown whether a page has failed in the old version too */
  Optional<String> find(double oldRatio, Predicate<Page> isKnown) {
    Counts recent = increases.stream().map(Reading::counts).reduce(new Counts(0, 0), Counts::plus);
    long known = increases.stream().flatMap(increase -> increase.pages().entrySet().stream())
        .filter(page -> isKnown.test(page.getKey())).mapToLong(Map.Entry::getValue).sum();
    long bad = recent.bad() - known;
    long all = recent.all() - known;
    if (bad < MIN_ERRORS || bad <= (oldRatio + MARGIN) * all) {
      return Optional.empty();
    }
    return Optional.of("failed " + bad + " of its last " + all + " requests" + failedPages().stream().filter(isKnown.negate())
        .findFirst().map(page -> ", such as " + ProblemRules.line(page.url())).orElse(""));
  }
}
