/** A network driver for the Docker Engine on this node, which connects containers to cluster networks. */
package io.swarmd.agent.docker.plugin;
