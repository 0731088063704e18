/**
 * The kernel's network functions as values and a small interface, so that all other code can be tested without a kernel and
 * without root.
 */
package io.swarmd.network.kernel;
