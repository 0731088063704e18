/** Simulated machines: processes with their own clock, and an executor whose tasks run, fail and end. */
package io.swarmd.simulation.machine;
