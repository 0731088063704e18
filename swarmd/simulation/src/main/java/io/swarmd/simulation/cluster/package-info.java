/** Simulated managers and workers, built from the real components, which can crash and restart. */
package io.swarmd.simulation.cluster;
