package io.swarmd.network.state;

import io.swarmd.api.PortConfig;

/** A published port. The same number may be published once per protocol. */
public record PortKey(PortConfig.Protocol protocol, int number) {}
