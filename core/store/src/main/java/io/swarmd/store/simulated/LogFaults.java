package io.swarmd.store.simulated;

import java.time.Duration;

/**
 * The faults of a simulated log. Probabilities are between 0 and 1, drawn for each entry or event.
 *
 * @param maxDelay the longest delay of an entry, a delivery or a callback; each takes a random part of it
 * @param refuse an append fails and its entry is not accepted, while later ones are
 * @param forget an append fails at once, but its entry is committed
 * @param survive an entry in flight when leadership was lost is committed later, with those before it
 * @param install a follower gets a snapshot in place of the entries it lacks
 * @param confuse a leader is informed that it does not lead, and later that it does
 */
public record LogFaults(
    Duration maxDelay, double refuse, double forget, double survive, double install, double confuse) {

  /** No faults: commits at once and in order, and reports every outcome correctly. */
  public static final LogFaults NONE = new LogFaults(Duration.ZERO, 0, 0, 0.5, 0, 0);
  /** Often does everything that a real log may do. */
  public static final LogFaults WILD = new LogFaults(Duration.ofMillis(40), 0.03, 0.03, 0.5, 0.1, 0.02);
}
