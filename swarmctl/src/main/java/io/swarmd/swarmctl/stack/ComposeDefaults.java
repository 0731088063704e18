package io.swarmd.swarmctl.stack;

import io.swarmd.api.Annotations;
import io.swarmd.compose.project.Service;
import io.swarmd.model.service.ServiceOption;
import java.util.Collections;
import java.util.Set;

/**
 * Labels that make a service behave as under Docker Compose. They replace no task, so switching to or from
 * {@code docker stack deploy} restarts nothing.
 */
final class ComposeDefaults {

  /** A service with one of these has chosen how it restarts, or is a server. */
  private static final Set<String> RESTARTED_WITH = Set.of("restart", "deploy", "ports", "expose", "x-route");

  private ComposeDefaults() {}

  static void addLabels(StackSpecs wanted, StoredStack stored) {
    wanted.services.replaceAll((name, spec) -> {
      Service source = wanted.source(name);
      Annotations.Builder labels = spec.getAnnotations().toBuilder();
      source.container().containerName().ifPresent(value -> labels.putLabels(ServiceOption.CONTAINER_NAME.label(), value));
      // An existing worker may exit with 0 in order to be restarted.
      boolean wasRestarted = stored.service(name).filter(old -> !ServiceOption.MAY_COMPLETE.isOn(old.getSpec())).isPresent();
      if (spec.hasReplicated() && !wasRestarted && Collections.disjoint(source.attributes(), RESTARTED_WITH)) {
        labels.putLabels(ServiceOption.MAY_COMPLETE.label(), "true");
      }
      return spec.toBuilder().setAnnotations(labels.putAllLabels(spec.getAnnotations().getLabelsMap())).build();
    });
  }
}
