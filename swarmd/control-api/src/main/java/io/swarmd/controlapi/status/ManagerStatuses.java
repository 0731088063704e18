package io.swarmd.controlapi.status;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import java.util.List;
import java.util.Optional;

/** The status of a manager's store, while its node reports something about it. Pure. */
public final class ManagerStatuses {
  private ManagerStatuses() {}

  public static Optional<ObjectStatus> of(Node node) {
    return condition(node).map(condition -> of(node, condition));
  }

  private static ObjectStatus of(Node node, ManagerCondition condition) {
    Problem problem = ProblemRules.of(ProblemRules.MANAGERS, "store " + node.getId(), NodeName.of(node), condition.reason())
        .setGrave(condition.kind() != ManagerCondition.Kind.REPAIRED).build();
    return switch (condition.kind()) {
      case DISK_FAILURE -> StateName.DISK_FAILURE.of(problem, NextStep.CHECK_DISK.text(NodeName.of(node)));
      case FAILED -> StateName.FAILED.of(problem, NextStep.READ_MANAGER_LOG.text(NodeName.of(node)));
      case DAMAGED -> StateName.DAMAGED.of(problem, NextStep.RECOVER_STORE.text());
      case REPAIRING -> StateName.REPAIRING.of(problem, NextStep.AWAIT_REPAIR.text());
      case REPAIRED -> StateName.REPAIRED.of(problem, NextStep.CHECK_REPAIRED_DISK.text(NodeName.of(node)));
      case SUPERSEDED -> StateName.SUPERSEDED.of(problem, NextStep.REJOIN.text(NodeName.of(node)));
    };
  }

  /** The next step for an unreachable manager whose node knows why. */
  public static Optional<String> nextStep(Node node) {
    return condition(node).filter(condition -> condition.kind() != ManagerCondition.Kind.REPAIRED)
        .map(condition -> of(node, condition).getNextStep());
  }

  /** The next step for an unreachable manager whose node is connected, and does not have the advertised address. */
  public static Optional<String> nextStepIfMoved(Node node, String advertised) {
    int colon = Math.max(0, advertised.lastIndexOf(':'));
    List<IpAddress> own = node.getDescription().getNetwork().getAddressesList().stream()
        .flatMap(address -> IpAddress.parse(address).stream()).toList();
    boolean isLost = IpAddress.parse(advertised.substring(0, colon).replaceAll("[\\[\\]]", ""))
        .filter(address -> !own.contains(address)).isPresent();
    return IpAddress.parse(node.getStatus().getAddr()).filter(seen -> isLost && own.contains(seen) && !NodeFitness.down(node))
        .map(seen -> (seen.isIpv4() ? seen.toString() : "[" + seen + "]") + advertised.substring(colon))
        .map(address -> NextStep.ADVERTISE_ADDRESS.text(NodeName.of(node), advertised, address));
  }

  /** The report of a node that is down is outdated. */
  private static Optional<ManagerCondition> condition(Node node) {
    boolean reports = node.getRole() == NodeRole.MANAGER && !NodeFitness.down(node);
    return reports ? ManagerCondition.of(node.getDescription()) : Optional.empty();
  }
}
