/** Which nodes can run a task (docs/reference/scheduling/nodes.md). */
package io.swarmd.model.placement;
