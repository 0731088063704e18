package io.swarmd.network.kernel;

import java.util.List;

/**
 * What the machine and the permissions of this process allow.
 *
 * @param missing the reasons why this node cannot have overlay networks, as messages for users; empty when it can
 */
public record KernelCapabilities(List<String> missing) {}
