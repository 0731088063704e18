/** Transfers images between nodes. */
package io.swarmd.agent.image;
