package io.swarmd.agent.process;

import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.agent.usage.ProcessMeters;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The state that all tasks of an executor share.
 *
 * @param supervisor the script that waits for a process
 * @param blocking runs blocking work; starts a thread for each job
 * @param networks provides the networks of tasks that need their own; empty if this node supports none
 */
record ProcessExecutorContext(
    Path supervisor, Executor blocking, Cgroups cgroups, Namespaces namespaces, String bootId, String hostname,
    Optional<TaskNetworks> networks, ProcessMeters meters) {}
