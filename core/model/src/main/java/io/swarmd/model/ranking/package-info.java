/** Ranks the nodes for a task (docs/reference/scheduling/nodes.md, 2.2). */
package io.swarmd.model.ranking;
