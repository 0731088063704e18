package io.swarmd.model.rollout;

import io.swarmd.api.Service;
import io.swarmd.api.v1.Rollout;
import java.util.Optional;

/** Describes the progress of a rollout. Pure. */
public final class RolloutText {

  private RolloutText() {}

  /** What the user who has changed the service can do next; empty unless a version waits for a promotion. */
  public static Optional<String> advice(Service service) {
    Rollout rollout = service.getRollout();
    if (!rollout.hasTrial() || rollout.getTrial().getPromote() || rollout.getOfDeploy()) {
      return Optional.empty();
    }
    String after = service.getSpec().getAnnotations().getLabelsOrDefault(RolloutPolicy.FOR, "").strip();
    return Optional.of("promote the new version with the label " + RolloutPolicy.PROMOTE + "=true"
        + (after.isEmpty() ? "" : " or wait " + after) + ", or roll it back: until then "
        + (rollout.getNextSet() == 0 ? "only canaries run it" : "only next." + service.getSpec().getAnnotations().getName()
            + " reaches it"));
  }

  /** Such as "1 of 10 tasks runs the new version". */
  public static String running(long running, long all, boolean nextSet) {
    return running + " of " + all + (all == 1 ? " task" : " tasks") + (nextSet ? " of the next set" : "")
        + (running == 1 ? " runs" : " run") + " the new version";
  }
}
