/** Keeps the resource usage that nodes report, in the leader's memory. */
package io.swarmd.dispatcher.usage;
