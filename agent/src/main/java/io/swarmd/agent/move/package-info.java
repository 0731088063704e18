/** Moves the volumes of sticky slots between nodes. */
package io.swarmd.agent.move;
