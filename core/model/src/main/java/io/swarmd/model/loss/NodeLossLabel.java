package io.swarmd.model.loss;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.service.ServiceOption;
import java.util.Optional;

/** Validates the label of {@link NodeLoss}, and decides whether its change replaces tasks. */
public final class NodeLossLabel {

  private NodeLossLabel() {}

  /** Only at-most-one needs the node's help, and a node learns of it with a new task. */
  public static boolean isSameForNodes(ServiceSpec spec, Annotations ofTask) {
    return isAtMostOne(spec) == (NodeLoss.of(ofTask) == NodeLoss.AT_MOST_ONE);
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    String text = spec.getAnnotations().getLabelsOrDefault(NodeLoss.LABEL, NodeLoss.REPLACE.value());
    return NodeLoss.parse(text).map(policy -> conflict(policy, spec))
        .orElseGet(() -> Optional.of("'" + text + "' is not replace, wait or at-most-one"))
        .map(reason -> "label " + NodeLoss.LABEL + ": " + reason);
  }

  private static Optional<String> conflict(NodeLoss policy, ServiceSpec spec) {
    boolean isJob = spec.hasReplicatedJob() || spec.hasGlobalJob() || Schedule.isSet(spec.getAnnotations());
    if (policy != NodeLoss.REPLACE && (isJob || spec.hasGlobal())) {
      return Optional.of(policy.value() + " is only for replicated services without a schedule");
    }
    return policy != NodeLoss.AT_MOST_ONE ? Optional.empty()
        : overlap(spec).map(setting -> "at-most-one cannot be combined with " + setting + ", which gives a replica two tasks");
  }

  private static Optional<String> overlap(ServiceSpec spec) {
    if (spec.getUpdate().getOrder() == UpdateOrder.START_FIRST || spec.getRollback().getOrder() == UpdateOrder.START_FIRST) {
      return Optional.of("the update or rollback order start-first");
    }
    if (spec.getAnnotations().getLabelsOrDefault(RolloutPolicy.UPDATE, "").strip().equalsIgnoreCase(RolloutPolicy.BLUE_GREEN)) {
      return Optional.of(RolloutPolicy.UPDATE + "=" + RolloutPolicy.BLUE_GREEN);
    }
    return ServiceOption.REBALANCE.isOn(spec) ? Optional.of(ServiceOption.REBALANCE.label()) : Optional.empty();
  }

  private static boolean isAtMostOne(ServiceSpec spec) {
    return NodeLoss.of(spec.getAnnotations()) == NodeLoss.AT_MOST_ONE;
  }
}
