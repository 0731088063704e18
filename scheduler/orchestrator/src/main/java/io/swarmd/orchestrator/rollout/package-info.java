/** Canary and blue-green rollouts (docs/reference/orchestration/rollouts.md, section 23). */
package io.swarmd.orchestrator.rollout;
