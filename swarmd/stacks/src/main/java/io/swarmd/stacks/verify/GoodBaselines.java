package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.GoodBaseline;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import java.util.List;
import java.util.Optional;

/** What the last good version of each service served, as a stack's history has it. Pure. */
final class GoodBaselines {

  private GoodBaselines() {}

  static String digest(ServiceSpec spec) {
    return Specs.taskDigest(spec) + DeployLabels.path(spec);
  }

  /** Empty unless this version was the last good one of its service. */
  static Optional<Baseline> find(StackHistory history, ServiceSpec spec) {
    return history.getBaselinesList().stream().filter(good -> good.getService().equals(Specs.name(spec)))
        .filter(good -> good.getDigest().equals(digest(spec))).map(GoodBaseline::getBaseline).findFirst();
  }

  /** The history with this version's baseline, and without those of earlier versions and removed services. */
  static StackHistory with(StackView stack, ServiceSpec spec, Baseline baseline) {
    StackHistory history = stack.history();
    List<GoodBaseline> others = history.getBaselinesList().stream()
        .filter(good -> !good.getService().equals(Specs.name(spec)) && stack.service(good.getService()).isPresent()).toList();
    GoodBaseline.Builder own =
        GoodBaseline.newBuilder().setService(Specs.name(spec)).setDigest(digest(spec)).setBaseline(baseline);
    return history.toBuilder().clearBaselines().addAllBaselines(others).addBaselines(own).build();
  }
}
