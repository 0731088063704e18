/** Services that wait for others before they start (docs/reference/orchestration/nodes-order-and-schedules.md, section 20). */
package io.swarmd.model.startorder;
