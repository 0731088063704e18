/**
 * Access to a task that runs as a container, through the API of its Engine but limited to this container
 * (docs/reference/dispatch/connections.md, 12.3).
 */
package io.swarmd.agent.docker.access;
