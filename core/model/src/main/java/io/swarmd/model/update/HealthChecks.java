package io.swarmd.model.update;

import io.swarmd.api.ServiceSpec;
import java.util.List;

/** What a spec says about its health check. Managers do not know that of an image. Pure. */
public final class HealthChecks {
  private HealthChecks() {}

  public static boolean isDefinedIn(ServiceSpec spec) {
    List<String> test = spec.getTask().getContainer().getHealthcheck().getTestList();
    return !test.isEmpty() && !test.getFirst().equals("NONE");
  }
}
