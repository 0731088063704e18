/** Connections from managers to the tasks of this node (docs/reference/dispatch/connections.md, 12.3). */
package io.swarmd.agent.connection;
