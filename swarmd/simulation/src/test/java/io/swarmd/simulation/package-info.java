/**
 * Simulates a whole cluster with one seed: {@link io.swarmd.simulation.Simulation} is one run, from the first fault until the
 * desired state is reached and stays.
 */
package io.swarmd.simulation;
