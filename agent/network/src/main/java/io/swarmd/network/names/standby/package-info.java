/** A small process that answers the DNS queries of tasks while the daemon is down or stalled. */
package io.swarmd.network.names.standby;
