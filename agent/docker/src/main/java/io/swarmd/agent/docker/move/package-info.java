/** Copies the volumes of sticky slots between the Engines of two nodes. */
package io.swarmd.agent.docker.move;
