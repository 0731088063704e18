package io.swarmd.agent;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.Node;
import io.swarmd.api.WeightedPeer;
import java.util.List;
import java.util.Optional;

/** Receives events of the agent. Called on the agent's session loop; must not block. */
public interface AgentListener {

  /** Ignores all events. */
  AgentListener NONE = new AgentListener() {};

  /** The current managers that have an address, each with its weight. Replaces the previous list; never empty. */
  default void managers(List<WeightedPeer> managers) {}

  /**
   * The node object or the cluster's root certificates have changed, or both when one message carried both. The node holds the
   * desired role, the state of the certificate and the data path port.
   */
  default void changed(Optional<Node> node, Optional<ByteString> rootCa) {}

  /** Whether the cluster has an access policy, as each session message says. */
  default void accessPolicy(boolean exists) {}

  /** The node has registered with a manager. */
  default void registered() {}

  /** The session was lost or could not be opened. The agent tries again by itself. */
  default void sessionLost(Status failure) {}

  /** Whether the managers have removed this node; asked after {@link #sessionLost}. */
  default boolean isRemoved() {
    return false;
  }

  /** A session was lost. Returning a failure ends the agent. */
  default Optional<RuntimeException> sessionClosed(Status failure) {
    return Optional.empty();
  }

  /** The agent has ended after a fatal error. Its tasks keep running. */
  default void ended(RuntimeException failure) {}
}
