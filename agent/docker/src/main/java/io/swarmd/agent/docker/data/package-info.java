/** Moves, backs up and restores the data on an Engine's disk. */
package io.swarmd.agent.docker.data;
