package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.node.NodeName;
import java.util.Optional;

/** Reports a node that has replaced damaged files in its state directory. Pure. */
public final class DamagedFileRules {

  /** The engine label that lists the files. */
  public static final String LABEL = "swarmd.disk.damaged";

  private DamagedFileRules() {}

  public static Optional<ObjectStatus> of(Node node) {
    return Optional.ofNullable(node.getDescription().getEngine().getLabelsMap().get(LABEL)).map(files -> {
      String text = "has replaced damaged files: " + files;
      ObjectStatus.Builder status = StateName.DAMAGED.with(ObjectStatus.Level.WARNING, text)
          .setNextStep(NextStep.DELETE_DAMAGED_FILES.text(NodeName.of(node)));
      return NodeAlerts.withAlert(node, status, text);
    });
  }
}
