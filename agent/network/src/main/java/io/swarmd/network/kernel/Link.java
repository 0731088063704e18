package io.swarmd.network.kernel;

import java.util.Optional;

/**
 * A network interface that is up. Putting one changes an existing interface. Removing one deletes the interface and, if it is a
 * veth, its peer.
 *
 * @param mtu zero to keep the current one
 * @param mac empty to keep the current one
 * @param bridge the bridge that it is a port of; empty to detach it from any
 */
public record Link(String name, int mtu, Optional<MacAddress> mac, Optional<String> bridge) implements KernelObject {}
