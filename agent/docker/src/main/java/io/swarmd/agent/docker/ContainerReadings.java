package io.swarmd.agent.docker;

import io.swarmd.agent.docker.request.HostPorts;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.usage.ContainerMeter;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.api.PortStatus;
import io.swarmd.api.v1.TaskCounters;
import java.time.Instant;
import java.util.Optional;

/** The ports, start time and resource counters of one task's running container. Thread-safe. */
final class ContainerReadings {

  private final TaskContainer wanted;
  private final DockerExecutorContext context;
  private volatile Optional<PortStatus> ports = Optional.empty();
  private volatile Optional<ContainerMeter> meter = Optional.empty();
  private volatile Optional<Instant> startedAt = Optional.empty();

  ContainerReadings(TaskContainer wanted, DockerExecutorContext context) {
    this.wanted = wanted;
    this.context = context;
  }

  /** For a container that has not ended. */
  void update(Container container) {
    if (meter.isEmpty() && !container.isNew()) {
      startedAt = container.startedAt();
      meter = Optional.of(
          new ContainerMeter(KernelFiles.OF_MACHINE, container.id(), container.status().getPid(), container.hasOwnNetwork()));
    }
    PortStatus actual = context.preparedFor(wanted).map(networks -> networks.ports(wanted.task()))
        .orElseGet(() -> HostPorts.actual(wanted.task().getEndpoint().getPortsList(), container.boundPorts()));
    ports = actual.getPortsCount() == 0 ? Optional.empty() : Optional.of(actual);
  }

  void stopMeasuring() {
    meter = Optional.empty();
  }

  Optional<PortStatus> ports() {
    return ports;
  }

  Optional<TaskCounters> counters() {
    return meter.flatMap(ContainerMeter::read);
  }

  Optional<Instant> startedAt() {
    return startedAt;
  }
}
