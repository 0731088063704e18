package io.swarmd.agent.docker;

import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.health.HealthWatch;
import io.swarmd.model.service.ServiceOption;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The health of one task's container. Where the Engine does not run the health check, this class does. Thread-safe. */
final class ContainerHealth {

  private final TaskContainer wanted;
  private final DockerExecutorContext context;
  private final BooleanSupplier isOver;
  private final Consumer<String> notHealthyYet;
  private volatile Optional<HealthWatch> own = Optional.empty();

  /**
   * @param isOver whether the container has ended or is being stopped
   * @param notHealthyYet takes the reason why the task still waits
   */
  ContainerHealth(TaskContainer wanted, DockerExecutorContext context, BooleanSupplier isOver, Consumer<String> notHealthyYet) {
    this.wanted = wanted;
    this.context = context;
    this.isOver = isOver;
    this.notHealthyYet = notHealthyYet;
  }

  /** Begins to run the health check if the Engine does not. */
  void watch(Container running, boolean waitsForFirstSuccess) {
    if (!context.probing() || own.isPresent()) {
      return;
    }
    String taskId = wanted.task().getId();
    own = ContainerProbe.check(context.engine(), wanted.task().getSpec().getContainer().getHealthcheck(),
        running.inspected().getImageId()).map(check -> {
          ContainerProbe probe = new ContainerProbe(new ContainerAccess(context.engine(), running::inspected), check.command());
          HealthWatch watch = new HealthWatch(check, probe, isOver);
          if (waitsForFirstSuccess) {
            watch.waitForFirstSuccess(notHealthyYet);
          }
          watch.healthy().thenRun(() -> context.events().wakeUp(taskId));
          watch.unhealthy().thenRun(() -> context.events().wakeUp(taskId));
          context.threads().execute(watch::run);
          return watch;
        });
  }

  /** Forgets the last run, before a restart. */
  void reset() {
    own.ifPresent(HealthWatch::cancel);
    own = Optional.empty();
  }

  boolean hasCheck(Container container) {
    return container.isChecked() || own.isPresent();
  }

  /** Whether failures before the first success are tolerated. */
  boolean waitsForFirstSuccess() {
    return ServiceOption.WAIT_FOR_HEALTH.isOn(wanted.task().getServiceAnnotations());
  }

  boolean isBeingChecked(Container container) {
    return own.map(watch -> !watch.healthy().isDone() && !watch.unhealthy().isDone()).orElseGet(container::isBeingChecked);
  }

  boolean isUnhealthy(Container container) {
    return own.flatMap(HealthWatch::unhealthyReason).isPresent() || container.isUnhealthy();
  }

  /** The failure of an unhealthy container, once it was stopped. */
  RuntimeException failure(Container unhealthy, Container stopped) {
    return own.flatMap(HealthWatch::unhealthyReason).map(verdict -> ExitFailure.unhealthy(stopped.status(), verdict))
        .orElseGet(() -> unhealthy.unhealthyEnd(stopped));
  }
}
