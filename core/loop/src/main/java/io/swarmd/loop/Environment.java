package io.swarmd.loop;

import java.time.Instant;
import java.util.random.RandomGenerator;

/**
 * Access to the machine: clocks, random numbers and threads. Everything above the store and the network uses them only through
 * this interface, so that a whole cluster can run in a simulation.
 *
 * <p>Implementations are thread-safe.
 */
public interface Environment {

  /** The wall clock, which may jump. */
  Instant now();

  /** A clock that never goes back, in nanoseconds from an arbitrary origin; for measuring durations. */
  long monotonicNanos();

  /** Random numbers. Not for keys and other secrets. */
  RandomGenerator random();

  /** A new single-threaded loop; its name appears in thread names and logs. */
  EventLoop newLoop(String name);
}
