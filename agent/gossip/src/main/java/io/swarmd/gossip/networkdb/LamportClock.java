package io.swarmd.gossip.networkdb;

/** A Lamport clock, which orders the events of many members: each event is later than all that its owner had seen. */
final class LamportClock {

  private long time;

  /** Returns the time for a new event of this member. */
  long next() {
    return ++time;
  }

  /** Advances the clock past the time of another member. */
  void witness(long seen) {
    if (seen >= time) {
      time = seen + 1;
    }
  }

  long time() {
    return time;
  }
}
