/** Blocks writes that a manager of an older release would not understand. */
package io.swarmd.store.release;
