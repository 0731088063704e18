/** Invariants that hold after every committed change, and conditions for the final state. */
package io.swarmd.simulation.check;
