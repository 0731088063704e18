/** Problems that need the whole store to be found. */
package io.swarmd.store.problem;
