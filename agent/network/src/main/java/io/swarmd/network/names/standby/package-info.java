/** Starts the DNS server in a process of its own while the daemon is stopped or frozen. */
package io.swarmd.network.names.standby;
