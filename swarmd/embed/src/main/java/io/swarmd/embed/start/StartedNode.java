package io.swarmd.embed.start;

import io.grpc.Channel;
import java.util.Optional;

/** A running node. */
public interface StartedNode extends AutoCloseable {

  /** Its id in the cluster; the same after each start. */
  String id();

  /** A channel to the manager on this node; empty on a worker, and while that manager is not a member yet. */
  Optional<Channel> manager();

  /** Ends its tasks, informs the managers, and ends the node. */
  void stop();

  /** Ends the node and its tasks without informing anybody. */
  @Override
  void close();
}
