package io.swarmd.embed.start;

/** The name and kind of a node that will be started. */
public record NodePlan(String name, boolean isManager) {}
