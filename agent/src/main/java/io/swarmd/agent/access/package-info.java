/** The interfaces that executors implement for exec and port-forward (docs/reference/dispatch/connections.md, 12.3). */
package io.swarmd.agent.access;
