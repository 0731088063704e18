package io.swarmd.network.image;

import io.swarmd.api.v1.NetworkNode;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Opens node-to-node sockets that tasks and other programs cannot reach. Thread-safe. */
public interface NodeSockets {

  /**
   * Makes this node and another reachable to each other, once both have called this.
   *
   * @throws IOException if this node cannot reach any
   */
  void reach(NetworkNode other) throws IOException;

  /**
   * Returns the socket at which other nodes reach this one: the same as before while that is open. It closes when the network
   * that it is in goes away.
   *
   * @throws IOException with the reason if no node reaches this one
   */
  ServerSocketChannel listen() throws IOException;

  /**
   * Returns an unconnected socket, from which this node reaches others.
   *
   * @throws IOException with the reason if it reaches none
   */
  SocketChannel open() throws IOException;
}
