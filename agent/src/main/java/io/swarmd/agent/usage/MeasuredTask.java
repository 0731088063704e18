package io.swarmd.agent.usage;

import io.swarmd.api.Task;
import io.swarmd.api.v1.TaskCounters;
import java.time.Instant;
import java.util.Optional;

/**
 * A running task with its resource usage counters.
 *
 * @param containerId empty if it has no container
 */
public record MeasuredTask(Task task, String containerId, TaskCounters counters, Optional<Instant> startedAt) {}
