package io.swarmd.stacks.verify;

import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What checks need of the loop that runs them.
 *
 * @param wakeAt has them run again at that time
 */
public record CheckContext(TaskProbes probes, RequestCounts counts, Function<CallPolicy, AsyncCall<Optional<Served>>> newCall,
    Consumer<Instant> wakeAt) {

  TaskCheck newCheck(Duration steady, Instant now) {
    return new TaskCheck(newCall.apply(TaskCheck.POLICY), steady, now);
  }
}
