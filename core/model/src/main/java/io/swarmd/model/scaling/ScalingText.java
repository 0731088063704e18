package io.swarmd.model.scaling;

import io.swarmd.api.Service;
import io.swarmd.api.v1.CountChange;
import io.swarmd.model.service.ServiceOption;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains a service's replica count, in the same words for the command line and the web UI. Pure. */
public final class ScalingText {

  private ScalingText() {}

  /** Such as {@code 2 to 20 tasks at CPU 70%}. */
  public static String rule(Scaling scaling) {
    return scaling.min() + " to " + tasks(scaling.max()) + " at " + targets(scaling);
  }

  /** Such as {@code CPU 70%, memory 80%}. */
  public static String targets(Scaling scaling) {
    return scaling.targets().stream().map(ScalingTarget::text).collect(Collectors.joining(", "));
  }

  /** Empty for a service without labels for scaling. */
  public static Optional<String> reason(Service service) {
    if (!Scaling.isSet(service.getSpec().getAnnotations())) {
      return Optional.empty();
    }
    return Scaling.parseError(service.getSpec()).map(fault -> "not scaled: " + fault).or(() -> Optional.of(state(service)));
  }

  private static String state(Service service) {
    if (ServiceOption.STOPPED.isOn(service.getSpec())) {
      return "not scaled while it is stopped";
    }
    if (service.getSpec().getReplicated().getReplicas() == 0) {
      return "not scaled while it has 0 tasks";
    }
    return switch (service.getScaling().getReason()) {
      case NO_FIGURES, UNRECOGNIZED -> "unchanged until its tasks have usage data";
      case FITS -> "the count fits the load";
      case GROWS -> "scaling up: the load is above the target";
      case AT_MAX -> "at its maximum: the load needs more";
      case AT_MIN -> "at its minimum: the load needs less";
      case WAITS_TO_SHRINK -> "scales down once the load has been below the target for 5 minutes";
      case WAITS_FOR_UPDATE -> "scales down once its update has finished";
      case LEFT_TO_HELPER -> "not scaled by managers while docker-swarm-autoscaler runs";
    };
  }

  /** Such as {@code 4 to 8 tasks, as CPU was at 135%}. */
  public static String change(CountChange change) {
    return change.getFrom() + " to " + tasks(change.getTo()) + switch (change.getCause()) {
      case CPU -> change.getOfRequests() ? ", as each had " + change.getPercent() + " requests a second"
          : ", as CPU was at " + change.getPercent() + "%";
      case MEMORY -> ", as memory was at " + change.getPercent() + "%";
      case BOUNDS -> ", to be within its bounds";
      case HAND -> ", by hand";
      case FILE -> ", by a deploy";
      case UNRECOGNIZED -> "";
    };
  }

  public static String tasks(long count) {
    return count + (count == 1 ? " task" : " tasks");
  }
}
