/** Keeps what nodes report of their tasks' usage, in the leader's memory. */
package io.swarmd.dispatcher.usage;
