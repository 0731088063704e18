/**
 * Benchmarks. {@link io.swarmd.bench.Hollow} drives managers of any make over the network with simulated workers; the package
 * {@code jmh} measures performance-critical code of this project.
 */
package io.swarmd.bench;
