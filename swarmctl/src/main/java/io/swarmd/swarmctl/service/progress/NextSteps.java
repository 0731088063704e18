package io.swarmd.swarmctl.service.progress;

import io.swarmd.api.Service;
import java.util.List;

/** Suggests the next commands while a version awaits promotion, or the old task set is kept. Pure. */
public final class NextSteps {

  private NextSteps() {}

  public static List<String> of(Service service) {
    String name = service.getSpec().getAnnotations().getName();
    if (service.getRollout().getOfDeploy()) {
      return List.of();
    }
    if (service.getRollout().hasTrial()) {
      return List.of("To promote the new version:  swarmctl service promote " + name,
          "To roll it back:             swarmctl service rollback " + name);
    }
    return service.getRollout().hasKept()
        ? List.of("To switch traffic back to the previous tasks:  swarmctl service rollback " + name) : List.of();
  }
}
