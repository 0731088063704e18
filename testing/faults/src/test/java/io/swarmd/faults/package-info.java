/**
 * Runs real manager processes with faults, and checks the whole history of their clients and watchers: see {@link
 * io.swarmd.faults.check}.
 */
package io.swarmd.faults;
