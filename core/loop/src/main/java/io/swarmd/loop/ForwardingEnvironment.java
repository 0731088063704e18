package io.swarmd.loop;

import java.time.Instant;
import java.util.random.RandomGenerator;

/** An environment that creates loops in its own way, and takes clocks and random numbers from another one. */
public abstract class ForwardingEnvironment implements Environment {

  protected final Environment environment;

  protected ForwardingEnvironment(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Instant now() {
    return environment.now();
  }

  @Override
  public long monotonicNanos() {
    return environment.monotonicNanos();
  }

  @Override
  public RandomGenerator random() {
    return environment.random();
  }
}
