package io.swarmd.network.kernel;

import java.util.List;

/**
 * The result of checking the kernel and this process's permissions for overlay networks.
 *
 * @param missing the reasons why this node cannot have overlay networks, as messages for users; empty when it can
 */
public record KernelCapabilities(List<String> missing) {}
