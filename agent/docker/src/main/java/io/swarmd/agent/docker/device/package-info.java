/** Finds the devices that an Engine can give to containers, and puts those of a task into the request for its container. */
package io.swarmd.agent.docker.device;
