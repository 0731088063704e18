/** Moves tasks of services with the rebalance label to nodes that joined (docs/labels.md). */
package io.swarmd.orchestrator.rebalance;
