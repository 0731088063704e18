package io.swarmd.network.mesh;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.status.NextStep;
import java.util.List;

/** Whether the Docker Engine's rules are in one of the places where Engines keep them. */
enum EngineRules {
  NEVER_SEEN, PRESENT, DELETED;

  EngineRules after(boolean present) {
    if (present) {
      return PRESENT;
    }
    return this == NEVER_SEEN ? NEVER_SEEN : DELETED;
  }

  /** Rules that have only moved to another firewall backend are not missing. */
  static List<NetworkFault> faults(List<EngineRules> places) {
    return places.contains(PRESENT) || !places.contains(DELETED) ? List.of() : List.of(NetworkFault.newBuilder()
        .setCode(NetworkFault.Code.ENGINE_RULES_MISSING)
        .setText("Docker's firewall rules were deleted: containers outside overlay networks may have lost outbound access and "
            + "isolation")
        .setNextStep(NextStep.RESTART_ENGINE.text()).build());
  }
}
