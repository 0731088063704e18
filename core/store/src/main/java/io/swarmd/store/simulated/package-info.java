/**
 * A replicated log that exists only in memory, with all the faults that a real one may have; and a store on it, for tests of
 * other parts.
 */
package io.swarmd.store.simulated;
