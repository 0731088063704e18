package io.swarmd.network.kernel;

import java.util.concurrent.CompletableFuture;

/** Notices the packets of programs that leave through one interface. Probes and address resolution do not count. Never blocks. */
public interface TrafficTap extends AutoCloseable {

  /**
   * Returns whether a packet has left since the last call.
   *
   * @throws KernelException if the tap is no longer usable
   */
  boolean takePackets();

  /** Completes, on any thread, once {@link #takePackets} has something to report. Cancels the previous result. */
  CompletableFuture<Void> nextPacket();

  @Override
  void close();
}
