/**
 * The cluster's objects on one manager: tables and their immutable snapshots, the head on which transactions run, the committed
 * state for readers and watchers, and the interface to the replicated log. Nothing here depends on Ratis, RocksDB or gRPC.
 */
package io.swarmd.store;
