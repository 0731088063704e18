package io.swarmd.model.schedule;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.service.ServiceMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The schedule from a service's labels (docs/services/schedules.md): ours, or those of swarm-cronjob.
 *
 * @param text identifies the schedule
 * @param replaces whether a run stops a previous one still in progress; otherwise the new one is skipped
 * @param late how late a missed run may start
 * @param replicas for services that are not jobs, if a label sets the tasks per run
 * @param fromHelper whether swarm-cronjob may be running too
 */
public record Schedule(String text, Cron times, boolean replaces, Duration late, OptionalLong replicas, boolean fromHelper) {

  public static final String LABEL = "swarmd.schedule";
  public static final String ZONE = "swarmd.schedule.zone";
  public static final String OVERLAP = "swarmd.schedule.overlap";
  public static final String LATE = "swarmd.schedule.late";

  static final Duration DEFAULT_LATE = Duration.ofHours(1);
  /** Allows for a busy manager. */
  private static final Duration MIN_LATE = Duration.ofMinutes(1);
  private static final String REPLACE = "replace";
  private static final String SKIP = "skip";

  /** The labels of swarm-cronjob. */
  private static final class Helper {
    static final String ENABLE = "swarm.cronjob.enable";
    static final String SCHEDULE = "swarm.cronjob.schedule";
    static final String SKIP_RUNNING = "swarm.cronjob.skip-running";
    static final String REPLICAS = "swarm.cronjob.replicas";
    /** What Go reads as true, in lower case. */
    private static final Set<String> TRUE = Set.of("true", "t", "1");

    static boolean isOn(Annotations service, String label) {
      return TRUE.contains(service.getLabelsOrDefault(label, "").toLowerCase(Locale.ROOT));
    }
  }

  /** Whether the service has schedule labels, valid or not. */
  public static boolean isSet(Annotations service) {
    return isOurs(service) || usesHelperLabels(service);
  }

  /** Whether the service's tasks run to completion. Such a service has no rolling updates. */
  public static boolean isJobOrScheduled(ServiceSpec spec) {
    return ServiceMode.of(spec).job() || isSet(spec.getAnnotations());
  }

  private static boolean isOurs(Annotations service) {
    return service.containsLabels(LABEL);
  }

  /** Whether the schedule is in the labels of swarm-cronjob. */
  public static boolean usesHelperLabels(Annotations service) {
    return !isOurs(service) && Helper.isOn(service, Helper.ENABLE)
        && service.containsLabels(Helper.SCHEDULE);
  }

  /** Whether the service runs swarm-cronjob, which starts services that have its labels. */
  public static boolean runsHelper(Service service) {
    return ThirdPartyProgram.CRONJOB.runsAs(service);
  }

  /** The schedule of a service; empty if it has none, or one that cannot be read. */
  public static Optional<Schedule> of(Annotations service) {
    try {
      return isSet(service) ? Optional.of(parse(service)) : Optional.empty();
    } catch (InvalidScheduleException unreadable) {
      return Optional.empty();
    }
  }

  private static Schedule parse(Annotations service) {
    String zone = service.getLabelsOrDefault(ZONE, "UTC");
    if (usesHelperLabels(service)) {
      String text = service.getLabelsOrThrow(Helper.SCHEDULE);
      String replicas = service.getLabelsOrDefault(Helper.REPLICAS, "1");
      return new Schedule(service.containsLabels(ZONE) ? text + " " + zone : text, Cron.parse(text, Cron.zone(zone)),
          !Helper.isOn(service, Helper.SKIP_RUNNING), DEFAULT_LATE,
          OptionalLong.of(replicas.matches("\\d{1,6}") ? Long.parseLong(replicas) : 1), true);
    }
    String text = service.getLabelsOrThrow(LABEL);
    String overlap = service.getLabelsOrDefault(OVERLAP, SKIP);
    if (!List.of(SKIP, REPLACE).contains(overlap)) {
      throw new InvalidScheduleException("'" + overlap + "' is neither " + SKIP + " nor " + REPLACE);
    }
    Duration late = service.containsLabels(LATE) ? Cron.parseDuration(service.getLabelsOrThrow(LATE)) : DEFAULT_LATE;
    return new Schedule(text + " " + zone, Cron.parse(text, Cron.zone(zone)), overlap.equals(REPLACE),
        late.compareTo(MIN_LATE) < 0 ? MIN_LATE : late, OptionalLong.empty(), false);
  }

  /** Returns why our labels of a service are invalid, as a message for users. */
  public static Optional<String> validate(Annotations service) {
    List<String> others = service.containsLabels(Helper.SCHEDULE) ? List.of(OVERLAP, LATE) : List.of(ZONE, OVERLAP, LATE);
    Optional<String> alone = others.stream().filter(label -> !isOurs(service) && service.containsLabels(label)).findFirst();
    if (alone.isPresent()) {
      return Optional.of("label " + alone.get() + ": there is no label " + LABEL + " with the times, such as '0 3 * * *'");
    }
    return isOurs(service) || usesHelperLabels(service) && service.containsLabels(ZONE) ? parseError(service) : Optional.empty();
  }

  /** Returns why the labels of swarm-cronjob are invalid. Managers accept such a service anyway. */
  public static Optional<String> warning(Annotations service) {
    return usesHelperLabels(service) ? parseError(service) : Optional.empty();
  }

  private static Optional<String> parseError(Annotations service) {
    try {
      parse(service);
      return Optional.empty();
    } catch (InvalidScheduleException unreadable) {
      return Optional.of("label " + (isOurs(service) ? LABEL : Helper.SCHEDULE) + ": " + unreadable.getMessage());
    }
  }
}
