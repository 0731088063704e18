/** The simulated network between agents and managers, which delays, loses and repeats messages. */
package io.swarmd.simulation.network;
