package io.swarmd.network.liveness;

/** The packets that programs send to other nodes. Never blocks. */
public interface OutgoingTraffic {

  /** Returns whether a packet has left since the last call; true if that is unknown. */
  boolean hasFlowed();

  /** Runs the action, on any thread and perhaps several times, once a packet has left after the last {@link #hasFlowed}. */
  void onNextPacket(Runnable action);

  /** Frees all sockets, until the next call. */
  void release();
}
