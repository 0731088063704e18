package io.swarmd.network.kernel;

/** An object in a network namespace, as a value. To reach a wanted state, missing objects are put and extra ones removed. */
public sealed interface KernelObject permits Link, LinkAddress, Neighbour, Forwarding, Route, PolicyRule {}
