/** Observation of a simulated cluster, for measurements and checks. */
package io.swarmd.simulation.observe;
