/**
 * Connections from users to running tasks, and calls from managers to nodes (docs/reference/dispatch/connections.md, section 12).
 * A manager has the leader notify the node, and the node then connects to that manager. Data passes only through this manager.
 */
package io.swarmd.dispatcher.connection;
