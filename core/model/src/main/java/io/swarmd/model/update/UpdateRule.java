package io.swarmd.model.update;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus;
import io.swarmd.model.data.Database;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.time.WireTime;
import java.time.Duration;

/**
 * The configuration of an update with defaults (orchestration sheet, 10.1.2 and section 18).
 *
 * @param parallelism how many slots at a time; {@link Integer#MAX_VALUE} for all
 * @param delay after each slot
 * @param monitor how long a replaced task is monitored for failure
 * @param maxFailureRatio the share of slots that may fail
 */
public record UpdateRule(int parallelism, Duration delay, FailureAction failureAction, Duration monitor,
    float maxFailureRatio, UpdateOrder order) {

  public static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);

  private static final UpdateRule ABSENT = new UpdateRule(
      1, Duration.ZERO, FailureAction.PAUSE, DEFAULT_MONITOR, 0, UpdateOrder.STOP_FIRST);

  /** The rollback's configuration while the service rolls back, otherwise the update's. */
  public static UpdateRule of(Service service) {
    UpdateRule rule = configured(service);
    // What a failure leads to during a trial is not decided by the update (orchestration sheet, 23.4.2).
    return !service.getRollout().hasTrial() ? rule
        : new UpdateRule(rule.parallelism, rule.delay, FailureAction.CONTINUE, rule.monitor, rule.maxFailureRatio, rule.order);
  }

  private static UpdateRule configured(Service service) {
    UpdateRule rule = asWritten(service);
    // A rollback may bring start-first back to a service that has become sticky.
    return rule.order == UpdateOrder.START_FIRST && mustStopFirst(service.getSpec()) ? new UpdateRule(
        rule.parallelism, rule.delay, rule.failureAction, rule.monitor, rule.maxFailureRatio, UpdateOrder.STOP_FIRST) : rule;
  }

  private static UpdateRule asWritten(Service service) {
    if (service.getUpdateStatus().getState() == UpdateStatus.UpdateState.ROLLBACK_STARTED) {
      return service.getSpec().hasRollback() ? of(service.getSpec().getRollback()) : ABSENT;
    }
    return service.getSpec().hasUpdate() ? of(service.getSpec().getUpdate()) : ABSENT;
  }

  private static UpdateRule of(UpdateConfig config) {
    long parallelism = config.getParallelism();
    boolean unlimited = parallelism <= 0 || parallelism > Integer.MAX_VALUE;
    return new UpdateRule(unlimited ? Integer.MAX_VALUE : (int) parallelism,
        WireTime.duration(config.getDelay()), config.getFailureAction(),
        config.hasMonitor() ? WireTime.duration(config.getMonitor()) : DEFAULT_MONITOR,
        config.getMaxFailureRatio(), config.getOrder());
  }

  /**
   * How long tasks are monitored after each start: longer than the delay between slots
   * (orchestration sheet, 10.3.3). Zero when failures are ignored.
   */
  public Duration watch() {
    if (failureAction == FailureAction.CONTINUE) {
      return Duration.ZERO;
    }
    return delay.compareTo(monitor) >= 0 ? delay.plusSeconds(1) : monitor;
  }

  /** The next task of a slot gets the same files. */
  private static boolean mustStopFirst(ServiceSpec spec) {
    return Sticky.isOn(spec) || new Database(spec).hasAnonymousData();
  }
}
