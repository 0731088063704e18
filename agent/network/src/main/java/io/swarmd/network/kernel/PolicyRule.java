package io.swarmd.network.kernel;

/** A policy routing rule: sends marked packets from one interface to a separate routing table, for one address family. */
public record PolicyRule(boolean ipv6, int priority, String incomingLink, int mark, int mask, int table)
    implements KernelObject {}
