package io.swarmd.dispatcher.session;

import java.time.Duration;

/**
 * Counts how often a node has registered again while its session was open. A node that was disconnected does this once. Two
 * processes with the same identity, for example with a copied state directory, would do it forever in turns. So after some
 * takeovers, the open session is kept.
 *
 * @param count successful takeovers and the refused ones after them, each within the window after the one before
 * @param lastNanos time of the last attempt, monotonic
 */
public record Takeovers(int count, long lastNanos) {

  public static final Takeovers NONE = new Takeovers(0, 0);

  /** Longer than the pause of an agent between attempts, so that the count is not reset while both processes try. */
  static final Duration WINDOW = Duration.ofSeconds(60);
  static final int LIMIT = 3;

  private Takeovers at(long nowNanos) {
    return nowNanos - lastNanos > WINDOW.toNanos() ? new Takeovers(0, nowNanos) : this;
  }

  /** Whether another takeover must be refused now. */
  public boolean areEnough(long nowNanos) {
    return at(nowNanos).count >= LIMIT;
  }

  /** Whether the last refused takeover was the first one refused. */
  public boolean justSettled() {
    return count == LIMIT + 1;
  }

  /** The state after another takeover. */
  public Takeovers andOne(long nowNanos) {
    return new Takeovers(at(nowNanos).count + 1, nowNanos);
  }
}
