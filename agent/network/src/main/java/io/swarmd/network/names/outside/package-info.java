/** Forwards queries for unknown names to other DNS servers. */
package io.swarmd.network.names.outside;
