/**
 * Simulated workers. They join over the network with real certificates, keep sessions and heartbeats, and answer every
 * assignment at once without running anything. Many of them share a few threads.
 */
package io.swarmd.bench.worker;
