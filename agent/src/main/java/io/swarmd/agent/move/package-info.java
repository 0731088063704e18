/** Volumes that follow a sticky slot from node to node. */
package io.swarmd.agent.move;
