package io.swarmd.swarmctl.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.model.release.UnfinishedUpgrade;
import java.util.List;

/**
 * Refuses an operation that this release has changed while a manager is older. Upgraded managers do so too, but the one that is
 * called may be of the previous release, which would run it in the old way.
 */
public final class CurrentManagers {

  private final Pending<List<Node>> nodes;

  private CurrentManagers(Pending<List<Node>> nodes) {
    this.nodes = nodes;
  }

  /** Reads the nodes in the background, so that this shares a round trip with the command's next call. */
  public static CurrentManagers query(Invocation in) {
    // Connects first, so that a failure or a password prompt comes once.
    in.control();
    return new CurrentManagers(Pending.start(() -> visibleNodes(in)));
  }

  private static List<Node> visibleNodes(Invocation in) {
    try {
      return in.listNodes();
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
        throw failed;
      }
      return List.of();
    }
  }

  /** Including the workers. Empty for users who cannot see nodes. */
  public List<Node> nodes() {
    return nodes.get();
  }

  /** @param operation such as "a stack deploy" */
  public void requireFor(String operation) {
    // As for the leader, only Raft's members count: a restored backup still lists the lost managers.
    List<Node> managers = nodes().stream().filter(Node::hasManagerStatus).toList();
    UnfinishedUpgrade.refusal(operation, managers).ifPresent(refusal -> {
      throw new CommandException(refusal);
    });
  }
}
