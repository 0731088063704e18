package io.swarmd.model.service;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import java.util.Optional;
import java.util.stream.Stream;

/** What happens to a service's tasks when their node loses contact with the managers. */
public enum NodeLoss {

  /** They are replaced, and keep running until the node learns that. */
  REPLACE("replace"),

  /** They keep running, and no replacement starts. */
  WAIT("wait"),

  /** Their node stops them, and only then a replacement starts. */
  AT_MOST_ONE("at-most-one");

  public static final String LABEL = "swarmd.on-node-loss";

  private final String value;

  NodeLoss(String value) {
    this.value = value;
  }

  public static NodeLoss of(Annotations service) {
    return service.containsLabels(LABEL) ? parse(service.getLabelsOrThrow(LABEL)).orElse(REPLACE) : REPLACE;
  }

  /** The policy that the task was created with, which is the one that its node knows. */
  public static NodeLoss of(Task task) {
    return of(task.getServiceAnnotations());
  }

  public String value() {
    return value;
  }

  public static Optional<NodeLoss> parse(String text) {
    return Stream.of(values()).filter(policy -> policy.value.equalsIgnoreCase(text)).findFirst();
  }
}
