/** Checks that the task orchestrator reaches the right final state after random histories. */
package io.swarmd.orchestrator.convergence;
