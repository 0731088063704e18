/** Exchanges images between the local Engine and other nodes. */
package io.swarmd.agent.docker.image;
