/**
 * Creates the tasks of services and keeps them running. {@link io.swarmd.orchestrator.TaskOrchestrator} is the only loop that
 * creates tasks; the packages below contain its rules, which are pure functions, and its state. The reaper, which deletes old
 * tasks, and the constraint enforcer, which rejects tasks on nodes that no longer meet their requirements, are separate loops.
 */
package io.swarmd.orchestrator;
