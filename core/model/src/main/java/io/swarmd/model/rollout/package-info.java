/** Rollouts: canaries and blue-green (orchestration sheet, section 23). */
package io.swarmd.model.rollout;
