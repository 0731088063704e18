package io.swarmd.model.scaling;

import io.swarmd.api.Annotations;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.ThirdPartyProgram;
import io.swarmd.model.service.InvalidLabelException;
import io.swarmd.model.text.PastedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The autoscaling settings from a service's labels (docs/reference/orchestration/scaling.md, 22.1): ours, or those of
 * docker-swarm-autoscaler.
 *
 * @param targets at least one
 * @param fromHelper whether docker-swarm-autoscaler may be running too
 */
public record Scaling(List<ScalingTarget> targets, long min, long max, boolean fromHelper) {

  public static final String MIN = "swarmd.scale.min";
  public static final String MAX = "swarmd.scale.max";
  /** All our labels. */
  public static final List<String> LABELS = List.of(ScalingTarget.Kind.CPU.label(), ScalingTarget.Kind.MEMORY.label(),
      ScalingTarget.Kind.REQUESTS.label(), MIN, MAX);

  public static final String PREFIX = "swarmd.scale";
  private static final String HELPER = "swarm.autoscaler";
  private static final String HELPER_MIN = "swarm.autoscaler.minimum";
  private static final String HELPER_MAX = "swarm.autoscaler.maximum";
  private static final ScalingTarget HELPER_TARGET = new ScalingTarget(ScalingTarget.Kind.CPU, 70);
  private static final int MAX_TASKS = 1_000_000;
  /** A task may use many times what it reserves. */
  private static final int MAX_PERCENT = 10_000;

  /** Whether the service has scaling labels, valid or not. */
  public static boolean isSet(Annotations service) {
    return isOurs(service) || usesHelperLabels(service);
  }

  private static boolean isOurs(Annotations service) {
    return service.containsLabels(MAX) || service.containsLabels(MIN)
        || service.containsLabels(ScalingTarget.Kind.REQUESTS.label())
        || service.containsLabels(ScalingTarget.Kind.CPU.label()) || service.containsLabels(ScalingTarget.Kind.MEMORY.label());
  }

  /** Whether only docker-swarm-autoscaler's labels enable it. */
  public static boolean usesHelperLabels(Annotations service) {
    return Boolean.parseBoolean(service.getLabelsOrDefault(HELPER, "")) && !isOurs(service);
  }

  /** Whether the service runs docker-swarm-autoscaler, which scales services that have its labels. */
  public static boolean runsHelper(Service service) {
    return ThirdPartyProgram.AUTOSCALER.runsAs(service);
  }

  /** Empty if the service has no such labels, or invalid ones. */
  public static Optional<Scaling> of(ServiceSpec spec) {
    try {
      return isSet(spec.getAnnotations()) ? Optional.of(parse(spec)) : Optional.empty();
    } catch (InvalidLabelException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns why our labels of a service are invalid, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsMap().keySet().stream()
        .filter(label -> (label + ".").startsWith(PREFIX + ".") && !LABELS.contains(label)).sorted().findFirst()
        .map(label -> "label " + label + ": there is no such label, only " + String.join(", ", LABELS))
        .or(() -> isOurs(spec.getAnnotations()) ? parseError(spec) : Optional.empty());
  }

  /** Returns why the labels in effect are invalid. Managers reject a service only for ours, not for the autoscaler's. */
  public static Optional<String> parseError(ServiceSpec spec) {
    try {
      if (isSet(spec.getAnnotations())) {
        parse(spec);
      }
      return Optional.empty();
    } catch (InvalidLabelException unreadable) {
      return Optional.of(unreadable.getMessage());
    }
  }

  private static Scaling parse(ServiceSpec spec) {
    Annotations service = spec.getAnnotations();
    boolean helper = usesHelperLabels(service);
    String named = helper ? HELPER : LABELS.stream().filter(service::containsLabels).findFirst().orElseThrow();
    if (!spec.hasReplicated()) {
      throw new InvalidLabelException(named, "only replicated services can be autoscaled, not global ones or jobs");
    }
    if (Schedule.isSet(service)) {
      throw new InvalidLabelException(named, "a scheduled service cannot be autoscaled");
    }
    List<ScalingTarget> targets = helper ? List.of(HELPER_TARGET) : targets(spec);
    if (targets.isEmpty()) {
      throw new InvalidLabelException(named, "there is no label " + ScalingTarget.Kind.CPU.label() + " or "
          + ScalingTarget.Kind.MEMORY.label()
          + " with the target in percent, such as 70");
    }
    String least = helper ? HELPER_MIN : MIN;
    String most = helper ? HELPER_MAX : MAX;
    if (!service.containsLabels(most)) {
      throw new InvalidLabelException(named, "there is no label " + most + " with the maximum number of tasks");
    }
    int min = service.containsLabels(least) ? number(service, least, "", MAX_TASKS) : 1;
    int max = number(service, most, "", MAX_TASKS);
    if (min > max) {
      throw new InvalidLabelException(least, min + " is more than " + most + ", which is " + max);
    }
    return new Scaling(targets, min, max, helper);
  }

  private static List<ScalingTarget> targets(ServiceSpec spec) {
    ResourceRequirements resources = spec.getTask().getResources();
    List<ScalingTarget> targets = new ArrayList<>();
    for (ScalingTarget.Kind kind : ScalingTarget.Kind.values()) {
      if (spec.getAnnotations().containsLabels(kind.label())) {
        boolean ofProxies = kind == ScalingTarget.Kind.REQUESTS;
        int percent = number(spec.getAnnotations(), kind.label(), ofProxies ? "" : " *%?", MAX_PERCENT);
        if (ofProxies && !spec.getAnnotations().containsLabels(Route.LABEL)) {
          throw new InvalidLabelException(kind.label(), "it needs the label " + Route.LABEL + ", as proxies count the requests");
        }
        if (kind.baseline(resources) == 0) {
          throw new InvalidLabelException(kind.label(),
              "the service needs a memory reservation or limit to calculate the percentage from");
        }
        double limit = kind.amount(resources.getLimits());
        long highest = (long) Math.ceil(100 * limit / kind.baseline(resources) / (1 + ScalingRule.TOLERANCE)) - 1;
        if (limit > 0 && percent > highest) {
          throw new InvalidLabelException(kind.label(),
              "the service would never scale up, as its limit keeps a task from using a tenth more than " + percent + "%: set "
              + highest + " at most, or raise the limit");
        }
        targets.add(new ScalingTarget(kind, percent));
      }
    }
    return List.copyOf(targets);
  }

  /** @param unit a pattern for what may follow the number */
  private static int number(Annotations service, String label, String unit, int most) {
    String value = service.getLabelsOrThrow(label);
    String text = PastedText.trimmed(value);
    int number = text.matches("[0-9]{1,9}" + unit) ? Integer.parseInt(text.replaceAll("[^0-9]", "")) : 0;
    if (number < 1 || number > most) {
      throw new InvalidLabelException(label, "'" + value + "' is not a whole number from 1 to " + most);
    }
    return number;
  }

  /** Returns a service's annotations without scaling labels. */
  public static Annotations without(Annotations service) {
    Annotations.Builder plain = service.toBuilder().removeLabels(HELPER).removeLabels(HELPER_MIN).removeLabels(HELPER_MAX);
    LABELS.forEach(plain::removeLabels);
    return plain.build();
  }

  /** The nearest count within the bounds. */
  public long bounded(long count) {
    return Math.clamp(count, min, max);
  }
}
