package io.swarmd.network.names.rule;

import io.swarmd.model.address.IpAddress;
import java.util.List;

/**
 * The addresses behind a name.
 *
 * @param addresses IPv4 and IPv6, without duplicates; empty while no task is behind the name
 * @param virtual whether there are virtual IPs among them, which work only once their rules are written
 */
record NameTarget(List<IpAddress> addresses, boolean virtual) {}
