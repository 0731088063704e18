package io.swarmd.model.node;

import java.time.Duration;

/** How often nodes report that they are alive. */
public final class Heartbeats {

  /** Of a new cluster, and of one that sets none. */
  public static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

  private Heartbeats() {}
}
