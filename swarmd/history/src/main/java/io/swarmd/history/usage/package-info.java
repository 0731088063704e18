/** Samples, stores and sums resource usage. */
package io.swarmd.history.usage;
