/** Keeps from the log what some manager of an older release does not understand. */
package io.swarmd.store.release;
