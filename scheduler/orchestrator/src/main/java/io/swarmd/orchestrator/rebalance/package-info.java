/** Moves tasks of services with the rebalance label to nodes that joined (docs/reference/labels.md). */
package io.swarmd.orchestrator.rebalance;
