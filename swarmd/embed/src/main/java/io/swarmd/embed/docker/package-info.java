/** The Docker API of a swarm, and a client for it. */
package io.swarmd.embed.docker;
