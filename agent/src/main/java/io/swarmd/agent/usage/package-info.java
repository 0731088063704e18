/** Measures what the node's tasks use, and reports it to the leader. */
package io.swarmd.agent.usage;
