/** Tries new versions on canaries or on a second set of tasks (orchestration sheet, section 23). */
package io.swarmd.orchestrator.rollout;
