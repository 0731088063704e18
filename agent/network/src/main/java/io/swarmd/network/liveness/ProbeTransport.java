package io.swarmd.network.liveness;

import io.swarmd.network.kernel.EchoSocket.Host;
import io.swarmd.network.kernel.EchoSocket.Reply;
import java.util.List;

/** Sends probes through overlay networks. Never waits for a reply. */
public interface ProbeTransport {

  /** @param from a member on this node, so that the peer knows where to reply */
  record Destination(String nodeId, String networkId, Host from, Host to) {}

  /** Returns false if this node could not send it, which says nothing about the peer. */
  boolean send(Destination destination, boolean large, long number);

  /** Returns the replies that have arrived since the last call. */
  List<Reply> receive();

  /** Frees all sockets, until the next probe. */
  void release();
}
