/**
 * The entries of the replicated log: how transactions are encoded, and the one pure function that applies them. Equal values are
 * written once per entry and decoded to one shared instance.
 */
package io.swarmd.store.entry;
