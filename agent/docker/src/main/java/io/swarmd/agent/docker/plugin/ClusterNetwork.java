package io.swarmd.agent.docker.plugin;

/** The id and name of the cluster network that an Engine's network is a copy of. */
record ClusterNetwork(String id, String name) {}
