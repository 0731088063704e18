package io.swarmd.network.mesh;

import io.swarmd.api.PortConfig;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.OutsideLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ports that processes publish on this node only (host mode). Containers' ports are published by their Docker Engine. */
final class HostPorts {

  private final ReservedPorts reservedPorts;
  /** The names of an earlier daemon's chains, which contain the port numbers of its tasks. */
  private final Collection<String> earlierChains;
  private final Map<String, List<HostPort>> byTask = new HashMap<>();

  HostPorts(ReservedPorts reservedPorts, Collection<String> earlierChains) {
    this.reservedPorts = reservedPorts;
    this.earlierChains = earlierChains;
  }

  /**
   * Publishes a task's ports.
   *
   * @param shared returns whether the task may also use a port that is published on every node: both exist while a service
   *     changes its publish mode
   * @throws IllegalStateException when a port is in use. The message names the port, and no port stays published
   */
  PortStatus open(Task task, OutsideLink outside, Predicate<PortRange> shared) {
    List<HostPort> opened = byTask.get(task.getId());
    if (opened == null) {
      opened = new ArrayList<>();
      for (PortConfig port : wanted(task)) {
        opened.add(open(port, task, outside, shared, opened));
      }
      byTask.put(task.getId(), List.copyOf(opened));
    }
    PortStatus.Builder status = PortStatus.newBuilder();
    List<PortConfig> wanted = wanted(task);
    for (int at = 0; at < wanted.size(); at++) {
      status.addPorts(wanted.get(at).toBuilder().setPublishedPort(opened.get(at).key().first()));
    }
    return status.build();
  }

  /** Returns the fixed port numbers that a task publishes in host mode. */
  static Set<PortRange> numbers(Task task) {
    return wanted(task).stream().filter(port -> port.getPublishedPort() != 0)
        .map(port -> new PortRange(port.getProtocol(), port.getPublishedPort())).collect(Collectors.toSet());
  }

  /** Returns the addresses of the task that publishes the port in host mode, or an empty set. */
  Set<IpAddress> targetsOf(PortRange port) {
    return Stream.ofNullable(all().get(port)).flatMap(own -> own.target().stream()).map(Target::address)
        .collect(Collectors.toSet());
  }

  private static List<PortConfig> wanted(Task task) {
    return task.getEndpoint().getPortsList().stream()
        .filter(port -> port.getPublishMode() == PortConfig.PublishMode.HOST).toList();
  }

  private HostPort open(
      PortConfig port, Task task, OutsideLink outside, Predicate<PortRange> shared, List<HostPort> before) {
    PortRange key = new PortRange(port.getProtocol(), number(port, task.getId()));
    if (key.first() == 0) {
      key = new PortRange(port.getProtocol(), reservedPorts.reserveAny(port.getProtocol()));
    } else if (all().containsKey(key) || !(shared.test(key) ? reservedPorts.reserve(key)
        : reservedPorts.reserveExclusively(key))) {
      before.stream().map(HostPort::key).filter(shared.negate()).forEach(reservedPorts::release);
      throw new IllegalStateException("port " + key + " is already in use on this node");
    }
    ListenAddresses listenAddresses = ListenAddresses.of(task.getServiceAnnotations(), port);
    return new HostPort(task.getId(), key, port.getTargetPort(), listenAddresses, outside.gateway(),
        outside.addresses().stream().map(address -> new Target(address, port.getTargetPort(), 1)).toList());
  }

  /** Returns the requested number, or the one that the task had before the daemon restarted, or zero for any. */
  private int number(PortConfig port, String taskId) {
    if (port.getPublishedPort() != 0) {
      return port.getPublishedPort();
    }
    return earlierChains.stream().flatMap(chain -> HostPort.numberIn(chain, port, taskId).stream()).findFirst().orElse(0);
  }

  /** Withdraws the ports of a task. */
  void close(String taskId) {
    Optional.ofNullable(byTask.remove(taskId)).ifPresent(closed -> closed.forEach(port -> reservedPorts.release(port.key())));
  }

  /** Returns the ports of one task, including those that an earlier daemon published. */
  Set<PortRange> keys(String taskId) {
    return Stream.concat(byTask.getOrDefault(taskId, List.of()).stream().map(HostPort::key),
        earlierChains.stream().filter(chain -> HostPort.isOf(chain, taskId)).flatMap(chain -> HostPort.keyIn(chain).stream()))
        .collect(Collectors.toSet());
  }

  Map<PortRange, HostPort> all() {
    return byTask.values().stream().flatMap(List::stream).collect(Collectors.toMap(HostPort::key, port -> port));
  }

  Set<String> gateways() {
    return byTask.values().stream().flatMap(List::stream).map(HostPort::gateway).collect(Collectors.toSet());
  }
}
