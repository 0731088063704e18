package io.swarmd.gossip;

/**
 * An endpoint that a Docker Engine announced.
 *
 * @param engine the owner; if it has failed, its endpoints stay until it is back, leaves or restarts, because managers may
 *     still reach it
 */
public record EngineEndpoint(Member engine, Endpoint endpoint) {}
