/** Simulated storage: disks that are attached to machines, and the CSI plugin that managers and agents call for them. */
package io.swarmd.simulation.storage;
