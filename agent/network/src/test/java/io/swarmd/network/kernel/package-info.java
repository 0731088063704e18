/** Simulated network namespaces, for tests without root. */
package io.swarmd.network.kernel;
