package io.swarmd.simulation.cluster;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Generates keys and tokens from the seed. */
final class Secrets extends SecureRandom {

  private static final long serialVersionUID = 1;

  private final transient RandomGenerator random;

  Secrets(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public void nextBytes(byte[] bytes) {
    random.nextBytes(bytes);
  }
}
