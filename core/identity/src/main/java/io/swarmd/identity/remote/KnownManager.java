package io.swarmd.identity.remote;

/**
 * A manager and the address of its remote API.
 *
 * @param nodeId empty for an address from the operator, until a manager has sent the list of managers
 * @param address host:port
 */
public record KnownManager(String nodeId, String address) {}
