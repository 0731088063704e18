/**
 * Time, timers, random numbers and single-threaded loops: the interface through which everything above the store and the network
 * uses the machine. {@link io.swarmd.loop.RealEnvironment} is the real machine; {@link io.swarmd.loop.SimulatedEnvironment} is a
 * simulated one with a seed, in which hours pass in milliseconds and every run with the same seed is identical.
 */
package io.swarmd.loop;
