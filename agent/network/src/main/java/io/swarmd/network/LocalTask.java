package io.swarmd.network;

import io.swarmd.api.Task;

/**
 * A task of this node whose network is open.
 *
 * @param task as given to the executor, with the ports of its endpoint
 * @param outside the destination of published ports
 * @param serving whether the task takes new connections; open connections continue in any case
 */
public record LocalTask(Task task, OutsideLink outside, boolean serving) {}
