package io.swarmd.model.port;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.model.address.IpAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Published ports that differ only in their consecutive numbers, or a single published port. Docker's API has no ranges, so a
 * spec lists each port. Everything that would cost memory or time for each port works with these instead
 * (docs/reference/data-plane.md, 4.1).
 *
 * @param target the task's port for the first published one
 * @param addresses the node addresses to listen on; empty for all
 */
public record PublishedRange(PortRange ports, int target, PublishMode mode, List<IpAddress> addresses) {

  /** Shorter runs remain single ports, which nodes reserve with a socket each. */
  public static final int MIN_SIZE = 17;

  private static final Comparator<PortConfig> ORDER = Comparator.comparingInt(PortConfig::getPublishModeValue)
      .thenComparingInt(PortConfig::getProtocolValue).thenComparingInt(PortConfig::getPublishedPort);

  /**
   * Groups ports into ranges. A list without any range keeps its order. Ports without a number stay single, with the number 0.
   *
   * @param service its labels may limit ports to some addresses
   */
  public static List<PublishedRange> of(List<PortConfig> ports, Annotations service) {
    Function<PortConfig, List<IpAddress>> addresses = HostAddresses.of(service);
    List<PortConfig> sorted = new ArrayList<>(ports);
    sorted.sort(ORDER);
    List<PublishedRange> ranges = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      if (end < sorted.size() && follows(sorted.get(end), sorted.get(end - 1), addresses)) {
        continue;
      }
      if (end - start >= MIN_SIZE) {
        ranges.add(startingAt(sorted.get(start), end - start, addresses));
      } else {
        sorted.subList(start, end).forEach(port -> ranges.add(startingAt(port, 1, addresses)));
      }
      start = end;
    }
    return ranges.size() < ports.size() ? ranges : ports.stream().map(port -> startingAt(port, 1, addresses)).toList();
  }

  public static List<PublishedRange> of(Task task) {
    return of(task.getEndpoint().getPortsList(), task.getServiceAnnotations());
  }

  public static List<PublishedRange> of(ServiceSpec spec) {
    return of(spec.getEndpoint().getPortsList(), spec.getAnnotations());
  }

  public static PublishedRange of(IngressPort item) {
    return new PublishedRange(PortRange.of(item), item.getTargetPort(), PublishMode.INGRESS,
        item.getHostAddressesList().stream().flatMap(address -> IpAddress.parse(address).stream()).toList());
  }

  private static boolean follows(PortConfig port, PortConfig before, Function<PortConfig, List<IpAddress>> addresses) {
    return port.getProtocolValue() == before.getProtocolValue() && port.getPublishModeValue() == before.getPublishModeValue()
        && before.getPublishedPort() != 0 && port.getPublishedPort() == before.getPublishedPort() + 1
        && port.getTargetPort() == before.getTargetPort() + 1 && addresses.apply(port).equals(addresses.apply(before));
  }

  private static PublishedRange startingAt(PortConfig port, int size, Function<PortConfig, List<IpAddress>> addresses) {
    return new PublishedRange(new PortRange(port.getProtocol(), port.getPublishedPort(), port.getPublishedPort() + size - 1),
        port.getTargetPort(), port.getPublishMode(), addresses.apply(port));
  }

  /** Whether every node publishes it. */
  public boolean isIngress() {
    return mode == PublishMode.INGRESS && ports.first() != 0;
  }

  /** The task's ports. */
  public PortRange targets() {
    return new PortRange(ports.protocol(), target, target + ports.size() - 1);
  }

  /** @param part within this range */
  public PublishedRange narrowedTo(PortRange part) {
    return new PublishedRange(part, target + part.first() - ports.first(), mode, addresses);
  }

  public Stream<PublishedRange> singles() {
    return ports.singles().map(this::narrowedTo);
  }

  /** As an item of the network state, without its service. */
  public IngressPort toItem() {
    return IngressPort.newBuilder().setProtocol(ports.protocol()).setPublishedPort(ports.first())
        .setLastPort(ports.lastPortField()).setTargetPort(target)
        .addAllHostAddresses(addresses.stream().map(IpAddress::toString).toList()).build();
  }
}
