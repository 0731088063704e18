package io.swarmd.model.restart;

import io.swarmd.api.Task;
import io.swarmd.api.v1.Restarts;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Stores the restarts of a slot in its newest task, for the next leader: their number, and the time of the first. */
public final class RestartRecord {

  private RestartRecord() {}

  /** The task with the history that ends with its own start; unchanged when its policy does not limit restarts. */
  public static Task write(Task task, RestartHistory history) {
    if (history.isEmpty() || !RestartRule.of(task.getSpec()).counts()) {
      return task;
    }
    Restarts.Builder restarts = Restarts.newBuilder();
    if (history.times().isEmpty()) {
      restarts.setCount(history.total());
    } else {
      restarts.setCount(history.times().size()).setSince(WireTime.timestamp(history.times().getFirst()));
    }
    return task.toBuilder().setRestarts(restarts).build();
  }

  /** The history stored in the task; assumes equal intervals between the first restart and its own. */
  public static Optional<RestartHistory> read(Task task) {
    if (!task.hasRestarts()) {
      return Optional.empty();
    }
    Restarts restarts = task.getRestarts();
    List<Instant> times = restarts.hasSince()
        ? spread(WireTime.instant(restarts.getSince()), TaskTime.made(task), restarts.getCount()) : List.of();
    return Optional.of(new RestartHistory(restarts.getCount(), times, task.getSpecVersion()));
  }

  private static List<Instant> spread(Instant first, Instant last, long count) {
    Duration step = count < 2 ? Duration.ZERO : Duration.between(first, last).dividedBy(count - 1);
    return LongStream.range(0, count).mapToObj(number -> first.plus(step.multipliedBy(number))).toList();
  }
}
