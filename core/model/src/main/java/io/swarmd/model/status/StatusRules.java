package io.swarmd.model.status;

import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.ObjectStatusOrBuilder;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.problem.PathProblems;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.visibility.VisibleFields;
import java.util.Comparator;
import java.util.List;

/** What the statuses of all kinds have in common. Pure. */
public final class StatusRules {

  public static final String SERVICE = "service";
  public static final String STACK = "stack";
  public static final String NODE = ProblemRules.NODE;
  public static final String NETWORK = "network";
  public static final String ROUTE = "route";
  public static final String VOLUME = "volume";
  public static final String BACKUP = "backup";
  public static final String DEPLOY = "deploy";
  public static final String RECORD = "record";

  /** In the order in which they are listed. */
  public static final List<String> KINDS = List.of(ProblemRules.QUORUM, NODE, ProblemRules.MANAGERS, PathProblems.KIND,
      NETWORK, RECORD, SERVICE, ROUTE, VOLUME, BACKUP, DEPLOY, ProblemRules.UPGRADE, STACK);

  public static final Comparator<ObjectStatus> WORST_FIRST = Comparator.comparingInt(ObjectStatus::getLevelValue).reversed()
      .thenComparingInt(status -> KINDS.indexOf(status.getKind())).thenComparing(ObjectStatus::getName)
      .thenComparing(ObjectStatus::getId);

  private StatusRules() {}

  public static boolean isProblem(ObjectStatusOrBuilder status) {
    return status.getLevelValue() >= Level.WARNING_VALUE;
  }

  /** The cause of problems that follow from this node's. */
  public static String causedByNode(String id) {
    return NODE + " " + id;
  }

  /** The cause of problems that follow from this service's. */
  public static String causedByService(String name) {
    return SERVICE + " " + name;
  }

  /** The cause of problems with this error. */
  public static String causedByError(String error) {
    return "error " + Integer.toHexString(VisibleFields.withoutOutput(error).hashCode());
  }

  /** An alert with the kind and id of its status. */
  public static Problem.Builder alert(ObjectStatusOrBuilder status, String text) {
    Problem.Builder alert = ProblemRules.of(status.getKind(), status.getId(), status.getName(), text);
    return status.hasSince() ? alert.setSince(status.getSince()) : alert;
  }

  /** For readers who may not see what a health check wrote. */
  public static ObjectStatus withoutOutput(ObjectStatus status) {
    ObjectStatus.Builder shown = status.toBuilder().setReason(VisibleFields.withoutOutput(status.getReason()))
        .setLastResult(VisibleFields.withoutOutput(status.getLastResult()));
    shown.getAlertsBuilderList().forEach(alert -> alert.setText(VisibleFields.withoutOutput(alert.getText())));
    return shown.build();
  }
}
