package io.swarmd.model.service;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import java.util.Optional;

/**
 * Options of services that SwarmKit does not have, set by a label on the service, which works with any client
 * (docs/reference/labels.md).
 * Off unless the label is {@code true}, ignoring case; some have other values.
 */
public enum ServiceOption {
  /** Its tasks are rebalanced when nodes are added. */
  REBALANCE("swarmd.rebalance"),
  /** Tasks of a removed node are replaced without the restart delay. */
  REPLACE_AT_ONCE("swarmd.replace-at-once"),
  /** Clients that create or update it are warned of constraints on labels that no node has. */
  WARN_OF_UNKNOWN_LABELS("swarmd.warn-of-unknown-labels"),
  /** Among nodes with equally many tasks, the one with the smallest reserved share is chosen. */
  SPREAD_BY_RESERVATION("swarmd.spread-by-reservation"),
  /** Nodes without the labels that it is spread over are used only when no other node fits. */
  UNLABELLED_LAST("swarmd.unlabelled-last"),
  /** Nodes with the named label are used only when no other node fits. */
  AVOID("swarmd.avoid"),
  /** Nodes get its image from the registry alone, not from each other. */
  REGISTRY_ONLY("swarmd.registry-only"),
  /** Its tasks are not stopped as unhealthy before their first good health check. */
  WAIT_FOR_HEALTH("swarmd.wait-for-health"),
  /** A task that exits with 0 by itself is not restarted, whatever its restart policy. */
  MAY_COMPLETE("swarmd.may-complete"),
  /** The name by which the Docker API also finds its container. */
  CONTAINER_NAME("swarmd.container-name"),
  /** Its tasks get no OOM score from their reservation. */
  NO_OOM_SCORE("swarmd.no-oom-score"),
  /** It has no tasks until the label is gone. */
  STOPPED("swarmd.stopped"),
  /** The service's image, if only nodes have it. Managers set it for the docker command line. */
  BUILT_IMAGE("swarmd.built-image"),
  /** Its volumes may have several writers, even if it looks like a database. */
  SHARED_VOLUMES("swarmd.shared-volumes");

  private final String label;

  ServiceOption(String label) {
    this.label = label;
  }

  /** The label's name. */
  public String label() {
    return label;
  }

  /** The label's value; empty when the service does not have it. */
  public Optional<String> value(Annotations ofService) {
    return Optional.ofNullable(ofService.getLabelsMap().get(label));
  }

  public boolean isOn(ServiceSpec spec) {
    return isOn(spec.getAnnotations());
  }

  /** Whether the option is on in these annotations of a service. */
  public boolean isOn(Annotations ofService) {
    return Boolean.parseBoolean(ofService.getLabelsOrDefault(label, ""));
  }
}
