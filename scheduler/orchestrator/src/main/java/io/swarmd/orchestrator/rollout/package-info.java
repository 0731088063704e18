/** Canary and blue-green rollouts (orchestration sheet, section 23). */
package io.swarmd.orchestrator.rollout;
