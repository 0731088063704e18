/** Starts a manager with the swarm of Docker Engines (docs/docker/move-from-docker.md). */
package io.swarmd.swarmd.takeover;
