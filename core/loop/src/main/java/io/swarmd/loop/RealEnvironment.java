package io.swarmd.loop;

import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** The real machine. */
public final class RealEnvironment implements Environment {

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public EventLoop newLoop(String name) {
    return new ThreadLoop(name);
  }
}
