package io.swarmd.gossip;

import java.util.Optional;

/**
 * An address in an overlay network.
 *
 * @param peer how to reach the address
 * @param record its name and service; empty for the address from which a node balances load, and for tasks that do not run yet
 */
public record Endpoint(Peer peer, Optional<ServiceRecord> record) {}
