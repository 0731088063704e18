/** Ranks the nodes for a task (scheduling sheet, 2.2). */
package io.swarmd.model.placement;
