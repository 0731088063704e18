/** Rotates secrets and configs whose data has changed (docs/reference/orchestration/nodes-order-and-schedules.md, section 19). */
package io.swarmd.orchestrator.dependency;
