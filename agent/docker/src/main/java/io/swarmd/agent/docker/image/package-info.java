/** Images of the node's Engine: what other nodes get from it, and what it gets from them. */
package io.swarmd.agent.docker.image;
