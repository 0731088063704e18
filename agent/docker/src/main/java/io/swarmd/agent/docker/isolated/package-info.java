/** Starts a copy of a container on other files, where it can reach nothing else. */
package io.swarmd.agent.docker.isolated;
