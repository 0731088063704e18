/** Deploys of stacks (docs/reference/orchestration/stack-revisions.md). */
package io.swarmd.stacks;
