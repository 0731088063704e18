/**
 * Connections to a manager's control socket. Calls with one short message each way do without gRPC's client, whose classes take
 * longer to load than such a command takes otherwise (docs/internals/dependencies.md). All other calls use it.
 */
package io.swarmd.swarmctl.connection;
