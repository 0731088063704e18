package io.swarmd.swarmctl.node;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;

/** Writes the specs of nodes. */
final class NodeSpecs {

  private static final int MAX_ATTEMPTS = 5;
  /** The other write may not be readable yet. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private NodeSpecs() {}

  /** Managers also write nodes, for example when tasks arrive. Only another user's change of the spec is a conflict. */
  static UpdateNodeResponse write(Invocation in, Node read, NodeSpec wanted) {
    Node current = read;
    for (int attempt = 1; ; attempt++) {
      try {
        return in.control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(read.getId())
            .setNodeVersion(current.getMeta().getVersion()).setSpec(wanted).build());
      } catch (StatusRuntimeException rejected) {
        if (attempt == MAX_ATTEMPTS || !ReasonCode.OUT_OF_SEQUENCE.matches(ReasonTrailer.read(rejected), rejected.getMessage())) {
          throw rejected;
        }
        in.sleep(RETRY_DELAY);
        current = in.control().getNode(GetNodeRequest.newBuilder().setNodeId(read.getId()).build()).getNode();
        if (!current.getSpec().equals(read.getSpec())) {
          throw rejected;
        }
      }
    }
  }
}
