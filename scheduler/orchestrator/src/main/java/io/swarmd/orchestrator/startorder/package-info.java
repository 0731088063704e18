/** Starts services after their dependencies (docs/reference/orchestration/nodes-order-and-schedules.md, section 20). */
package io.swarmd.orchestrator.startorder;
