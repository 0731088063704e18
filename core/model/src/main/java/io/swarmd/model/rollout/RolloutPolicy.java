package io.swarmd.model.rollout;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.route.Route;
import io.swarmd.model.schedule.Cron;
import io.swarmd.model.schedule.InvalidScheduleException;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.InvalidLabelException;
import io.swarmd.model.service.ServiceMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rollout settings from a service's labels (docs/reference/orchestration/rollouts.md, 23.1). Pure.
 *
 * @param canaries how many slots change first; empty for blue-green
 * @param promoteAfter empty if only users promote
 * @param pausesOnFailure otherwise a version that fails is rolled back
 * @param keepOld how long the old set of a blue-green update stays
 */
public record RolloutPolicy(Optional<Share> canaries, Optional<Duration> promoteAfter, boolean pausesOnFailure,
    Optional<ErrorCounters> errors, Duration keepOld) {

  public static final String CANARY = "swarmd.canary";
  public static final String FOR = "swarmd.canary.for";
  public static final String ON_FAILURE = "swarmd.canary.on-failure";
  public static final String ERRORS = "swarmd.canary.errors";
  public static final String PROMOTE = "swarmd.promote";
  public static final String UPDATE = "swarmd.update";
  public static final String KEEP_OLD = "swarmd.keep-old";
  /** The value of {@link #UPDATE}. */
  public static final String BLUE_GREEN = "blue-green";

  private static final Duration DEFAULT_KEEP_OLD = Duration.ofMinutes(10);
  private static final List<String> TRIAL_LABELS = List.of(FOR, ON_FAILURE, ERRORS);

  /** For the rollouts of a stack's deploy, which has its own timing. */
  public static final RolloutPolicy OF_DEPLOY =
      new RolloutPolicy(Optional.empty(), Optional.empty(), false, Optional.empty(), DEFAULT_KEEP_OLD);

  /** A number of slots, or a percentage of them. */
  public record Share(int amount, boolean percent) {

    /** How many of these slots that is. A percentage is rounded up. */
    public int of(long slots) {
      return (int) Math.min(slots, percent ? Math.ceilDiv(slots * amount, 100) : amount);
    }
  }

  public boolean blueGreen() {
    return canaries.isEmpty();
  }

  /** Empty for a service that is updated in the usual way. */
  public static Optional<RolloutPolicy> of(ServiceSpec spec) {
    try {
      return isRequested(spec.getAnnotations()) && !Schedule.isJobOrScheduled(spec)
          ? Optional.of(parse(spec.getAnnotations())) : Optional.empty();
    } catch (InvalidLabelException unreadable) {
      // It was stored by managers that did not know these labels.
      return Optional.empty();
    }
  }

  /** Whether the spec has the label that promotes the waiting version. Managers never store it. */
  public static boolean promotes(ServiceSpec spec) {
    return Boolean.parseBoolean(value(spec.getAnnotations(), PROMOTE, ""));
  }

  /** Returns why the labels of a service are invalid, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    try {
      checkNames(spec.getAnnotations());
      oneOf(spec.getAnnotations(), PROMOTE, "true", "false");
      if (isRequested(spec.getAnnotations())) {
        checkCompatible(parse(spec.getAnnotations()), spec);
      }
      return Optional.empty();
    } catch (InvalidLabelException invalid) {
      return Optional.of(invalid.getMessage());
    }
  }

  private static boolean isRequested(Annotations service) {
    return service.containsLabels(CANARY) || service.containsLabels(UPDATE);
  }

  private static void checkNames(Annotations service) {
    service.getLabelsMap().keySet().stream().filter(label -> label.startsWith(CANARY + ".")).sorted().forEach(label -> {
      if (!TRIAL_LABELS.contains(label)) {
        throw new InvalidLabelException(label, "there is no such label, only " + String.join(", ", TRIAL_LABELS));
      }
      if (!isRequested(service)) {
        throw new InvalidLabelException(label, "it needs the label " + CANARY + ", or " + UPDATE + "=" + BLUE_GREEN);
      }
    });
    if (service.containsLabels(KEEP_OLD) && !service.containsLabels(UPDATE)) {
      throw new InvalidLabelException(KEEP_OLD, "it needs the label " + UPDATE + "=" + BLUE_GREEN);
    }
  }

  private static void checkCompatible(RolloutPolicy policy, ServiceSpec spec) {
    if (Schedule.isJobOrScheduled(spec)) {
      throw new InvalidLabelException(policy.blueGreen() ? UPDATE : CANARY,
          "jobs and scheduled services have no rolling updates: their next run uses the new version");
    }
    if (policy.blueGreen()) {
      blueGreenConflict(spec).ifPresent(reason -> {
        throw new InvalidLabelException(UPDATE, BLUE_GREEN + " runs two sets of tasks, but " + reason + "; use " + CANARY);
      });
    }
  }

  private static Optional<String> blueGreenConflict(ServiceSpec spec) {
    if (ServiceMode.of(spec) == ServiceMode.GLOBAL) {
      return Optional.of("a global service has one task on each node");
    }
    return spec.getEndpoint().getPortsList().stream().filter(port -> port.getPublishMode() == PortConfig.PublishMode.HOST)
        .findFirst().map(port -> "the traffic of port " + port.getTargetPort() + " in host mode cannot be moved between them");
  }

  private static RolloutPolicy parse(Annotations service) {
    if (service.containsLabels(UPDATE) && !value(service, UPDATE, "").equals(BLUE_GREEN)) {
      throw invalid(service, UPDATE, "is not " + BLUE_GREEN);
    }
    if (service.containsLabels(UPDATE) && service.containsLabels(CANARY)) {
      throw new InvalidLabelException(CANARY, "a service has either canaries or " + UPDATE + "=" + BLUE_GREEN);
    }
    Optional<ErrorCounters> errors = ErrorCounters.of(service);
    if (errors.isEmpty() && service.containsLabels(ERRORS)) {
      throw invalid(service, ERRORS, "is not PORT/PATH BAD ALL, such as 9090/metrics errors_total requests_total");
    }
    if (ErrorCounters.areFromProxies(service) && !service.containsLabels(Route.LABEL)) {
      throw invalid(service, ERRORS, "needs the label " + Route.LABEL);
    }
    return new RolloutPolicy(service.containsLabels(CANARY) ? Optional.of(share(service)) : Optional.empty(),
        duration(service, FOR),
        oneOf(service, ON_FAILURE, "rollback", "pause").equals("pause"), errors,
        value(service, KEEP_OLD, "").matches("0[smh]?") ? Duration.ZERO : duration(service, KEEP_OLD).orElse(DEFAULT_KEEP_OLD));
  }

  private static Share share(Annotations service) {
    String text = value(service, CANARY, "");
    if (!text.matches("[1-9]\\d{0,6}|([1-9]\\d?|100) ?%")) {
      throw invalid(service, CANARY, "must be a task count of at least 1 or a percentage from 1% to 100%");
    }
    return new Share(Integer.parseInt(text.replace("%", "").strip()), text.endsWith("%"));
  }

  private static Optional<Duration> duration(Annotations service, String label) {
    try {
      return Optional.ofNullable(service.getLabelsMap().get(label)).map(Cron::parseDuration);
    } catch (InvalidScheduleException unreadable) {
      throw new InvalidLabelException(label, unreadable.getMessage());
    }
  }

  private static String oneOf(Annotations service, String label, String defaultValue, String other) {
    return Stream.of(defaultValue, other).filter(value(service, label, defaultValue)::equals).findFirst()
        .orElseThrow(() -> invalid(service, label, "is neither " + defaultValue + " nor " + other));
  }

  private static String value(Annotations service, String label, String defaultValue) {
    return service.getLabelsOrDefault(label, defaultValue).strip().toLowerCase(Locale.ROOT);
  }

  private static InvalidLabelException invalid(Annotations service, String label, String why) {
    return new InvalidLabelException(label, "'" + service.getLabelsOrThrow(label) + "' " + why);
  }
}
