/** Measures the resource usage of the node's tasks, and reports it to the leader. */
package io.swarmd.agent.usage;
