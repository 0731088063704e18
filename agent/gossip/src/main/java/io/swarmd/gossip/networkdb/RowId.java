package io.swarmd.gossip.networkdb;

/** The id of a row within its network. */
record RowId(String table, String key) {}
