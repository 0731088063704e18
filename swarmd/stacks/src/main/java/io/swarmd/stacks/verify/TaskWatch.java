package io.swarmd.stacks.verify;

import io.swarmd.api.Task;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Measures the work of one task repeatedly. */
final class TaskWatch {

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final CheckContext context;
  private final AsyncCall<Optional<Served>> call;
  private Instant nextProbe = Instant.MIN;
  private Optional<Served> last = Optional.empty();
  private Instant lastAt = Instant.MIN;
  private Optional<WorkSamples> unread = Optional.empty();
  private boolean hasResult;

  TaskWatch(CheckContext context) {
    this.context = context;
    this.call = context.newCall().apply(TaskCheck.POLICY);
  }

  /** Starts a probe if one is due, and returns each new pair of measurements once. */
  Optional<WorkSamples> poll(Task task, Instant now) {
    if (!call.isRunning() && !now.isBefore(nextProbe)) {
      nextProbe = now.plus(INTERVAL);
      call.start(now, () -> context.probes().measureWork(task), (result, at) -> {
        if (result instanceof CallResult.Succeeded(Optional<Served> served)) {
          record(served.filter(found -> found.work().isPresent()), at);
        }
      });
    }
    Optional<WorkSamples> samples = unread;
    unread = Optional.empty();
    return samples;
  }

  private void record(Optional<Served> served, Instant at) {
    if (served.isPresent() && last.isPresent()) {
      unread = Optional.of(new WorkSamples(last.get().work().orElseThrow(), served.get().work().orElseThrow(),
          Duration.between(lastAt, at)));
    }
    hasResult |= served.isEmpty() || last.isPresent();
    last = served;
    lastAt = at;
  }

  /** Whether it has two measurements, or knows that the node takes none. */
  boolean hasResult() {
    return hasResult;
  }

  Optional<Served> last() {
    return last;
  }
}
