package io.swarmd.model.status;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.node.NodeName;

/** Names a status after its node, and adds its alert. Pure. */
public final class NodeAlerts {

  private NodeAlerts() {}

  /** The alert has an ID of its own, so that it does not replace the node's other alerts. */
  public static ObjectStatus withOwnAlert(Node node, ObjectStatus.Builder status, String topic, String text) {
    return status.addAlerts(StatusRules.alert(named(node, status), text).setId(topic + " " + node.getId())).build();
  }

  public static ObjectStatus withAlert(Node node, ObjectStatus.Builder status, String text) {
    return status.addAlerts(StatusRules.alert(named(node, status), text).setGrave(status.getLevel() == Level.CRITICAL)).build();
  }

  public static ObjectStatus.Builder named(Node node, ObjectStatus.Builder status) {
    return status.setKind(StatusRules.NODE).setId(node.getId()).setName(NodeName.of(node));
  }
}
