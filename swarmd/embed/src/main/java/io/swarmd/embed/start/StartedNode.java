package io.swarmd.embed.start;

import io.grpc.Channel;
import java.util.Optional;

/** A running node. */
public interface StartedNode extends AutoCloseable {

  /** Its id in the cluster; the same after each start. */
  String id();

  /** A channel to the manager on this node; empty on a worker, and while that manager is not a member yet. */
  Optional<Channel> manager();

  /** Stops its tasks, notifies the managers, and stops the node. */
  void stop();

  /** Stops the node and its tasks without notice. */
  @Override
  void close();
}
