/** Keeps a copy of each volume and directory on its node, and brings the copies to one moment in rounds. */
package io.swarmd.agent.docker.capture;
