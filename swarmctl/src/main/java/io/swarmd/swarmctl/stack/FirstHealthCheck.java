package io.swarmd.swarmctl.stack;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.ServiceOption;
import java.util.Map;
import java.util.Set;

/**
 * Gives tasks of a Compose file unlimited time to first become healthy. Compose never stops an unhealthy container, so start
 * periods are often too short, and a database stopped during initialization loses data. A service label enables this, because
 * adding one replaces no task.
 */
final class FirstHealthCheck {

  private static final String LABEL = ServiceOption.WAIT_FOR_HEALTH.label();

  private FirstHealthCheck() {}

  static void addLabels(Map<String, ServiceSpec> specs) {
    specs.replaceAll((_, spec) -> isWaitedFor(spec) ? labelled(spec) : spec);
  }

  static boolean isWaitedFor(ServiceSpec spec) {
    return !spec.getAnnotations().containsLabels(LABEL) && mayHaveHealthCheck(spec.getTask().getContainer())
        && !handlesUpdateFailures(spec);
  }

  /** An image may have a check that the file does not show. A process has no image. */
  private static boolean mayHaveHealthCheck(ContainerSpec container) {
    HealthConfig check = container.getHealthcheck();
    return check.getTestCount() > 0 ? !check.getTest(0).equals("NONE")
        : !Set.of("host", "host:latest").contains(container.getImage());
  }

  /** Such a file is written for a cluster, and counts on unhealthy tasks to fail. */
  private static boolean handlesUpdateFailures(ServiceSpec spec) {
    return spec.getUpdate().getFailureAction() == UpdateConfig.FailureAction.ROLLBACK
        || spec.getAnnotations().containsLabels(RolloutPolicy.CANARY)
        || spec.getAnnotations().containsLabels(RolloutPolicy.UPDATE);
  }

  private static ServiceSpec labelled(ServiceSpec spec) {
    return spec.toBuilder().setAnnotations(spec.getAnnotations().toBuilder().putLabels(LABEL, "true")).build();
  }
}
