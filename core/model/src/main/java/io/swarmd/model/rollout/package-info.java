/** Rollouts: canaries and blue-green (docs/reference/orchestration/rollouts.md, section 23). */
package io.swarmd.model.rollout;
