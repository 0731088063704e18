/** The current state of the swarm: read once, then watched while browsers are connected, which get all changes. */
package io.swarmd.web.live;
