package io.swarmd.model.schedule;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.text.VisibleText;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a run of a job may take, with all its tasks and attempts (docs/reference/orchestration/services.md, 7.5). Pure.
 *
 * @param text as the label has it
 */
public record TimeLimit(String text, Duration span) {

  public static final String LABEL = "swarmd.timeout";

  private static final Duration MAX_DURATION = Duration.ofDays(365);

  /** Empty also if the label cannot be read, which a manager of an earlier release may have stored. */
  public static Optional<TimeLimit> of(ServiceSpec spec) {
    return Optional.ofNullable(spec.getAnnotations().getLabelsMap().get(LABEL)).filter(_ -> Schedule.isJobOrScheduled(spec))
        .flatMap(text -> parse(PastedText.trimmed(text)));
  }

  private static Optional<TimeLimit> parse(String text) {
    try {
      return Optional.of(new TimeLimit(text, Cron.parseDuration(text))).filter(limit -> limit.span.compareTo(MAX_DURATION) <= 0);
    } catch (InvalidScheduleException wrong) {
      return Optional.empty();
    }
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    String text = spec.getAnnotations().getLabelsMap().get(LABEL);
    if (text == null || of(spec).isPresent()) {
      return Optional.empty();
    }
    return Optional.of("label " + LABEL + (Schedule.isJobOrScheduled(spec)
        ? ": '" + VisibleText.value(text) + "' is not a duration from 1s to a year, write for example 90s, 10m or 1h30m"
        : " needs a job or a schedule: the tasks of other services run indefinitely"));
  }

  /** Whether the current run has timed out. It then gets no more tasks. */
  public static boolean isExceeded(Service service) {
    return !service.getLimitedRun().getExceeded().isEmpty()
        && service.getLimitedRun().getIteration().equals(service.getJobStatus().getJobIteration());
  }

  /** Such as "timed out after 10m"; empty unless the current run has. */
  public static Optional<String> failure(Service service) {
    return isExceeded(service) ? Optional.of("timed out after " + service.getLimitedRun().getExceeded()) : Optional.empty();
  }
}
