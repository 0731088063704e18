package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.OutdatedCode;
import io.swarmd.model.node.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports a node on which an update of the system has not taken effect. Pure. */
public final class OutdatedCodeRules {

  private OutdatedCodeRules() {}

  public static Optional<ObjectStatus> of(Node node) {
    OutdatedCode outdated = node.getDescription().getOutdated();
    List<String> programs = new ArrayList<>(outdated.getProgramsList());
    // The leader replaces the proxies of all other nodes.
    if (outdated.getProxyTaskIdsCount() > 0 && node.getSpec().getAvailability() == NodeSpec.Availability.PAUSE) {
      programs.add("haproxy");
    }
    if (programs.isEmpty()) {
      return Optional.empty();
    }
    ObjectStatus.Builder status = StateName.NEEDS_REBOOT
        .with(ObjectStatus.Level.WARNING, "an update has replaced files that are still in use by " + String.join(", ", programs))
        .setNextStep(NextStep.REBOOT_NODE.text(NodeName.of(node)));
    return Optional.of(NodeAlerts.withOwnAlert(node, status, "reboot", "needs a reboot after an update"));
  }
}
