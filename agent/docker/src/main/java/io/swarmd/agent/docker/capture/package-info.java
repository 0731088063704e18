/** Copies files that are in use as they are at one moment, with a short pause of their writers. */
package io.swarmd.agent.docker.capture;
