/** Finds the services and the history of a stack. */
package io.swarmd.store.stack;
