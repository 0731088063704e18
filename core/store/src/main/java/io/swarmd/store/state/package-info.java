/**
 * The cluster's objects as one immutable value, and the transactions that produce the next one. Pure: no clock, no thread, no
 * log.
 */
package io.swarmd.store.state;
