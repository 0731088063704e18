/** Gives the data of earlier releases today's shape: one list for the store, and one for a node's files. */
package io.swarmd.swarmd.migration;
