package io.swarmd.network;

import io.swarmd.api.PortConfig;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets published ports reach servers that bind to the address of their host name. Clients arrive at the task's address on the
 * node's bridge, while the host name is that of an overlay network. Under Compose, both are the same. The kernel reports no new
 * listener, so a task is polled until it listens on all its published ports. Not thread-safe: runs on one loop.
 */
final class BoundServers {

  static final String TABLE = "swarmd_ports";

  private static final Logger log = LoggerFactory.getLogger(BoundServers.class);
  private static final Duration MIN_POLL = Duration.ofMillis(200);
  private static final Duration MAX_POLL = Duration.ofMinutes(1);
  /** Between those limits, the interval is this fraction of the time waited. Some ports never get a listener. */
  private static final int POLL_DIVISOR = 50;

  private record Port(boolean datagrams, int number) {}

  private record Redirect(Port port, IpAddress from, IpAddress to) {

    String family() {
      return from.isIpv4() ? "ip" : "ip6";
    }

    String rule() {
      return "%s daddr %s %s dport %d dnat to %s".formatted(family(), from, port.datagrams ? "udp" : "tcp", port.number, to);
    }
  }

  private final EventLoop loop;
  private final Function<String, Optional<OpenTask>> tasks;

  /** @param tasks finds an open task by its id */
  BoundServers(EventLoop loop, Function<String, Optional<OpenTask>> tasks) {
    this.loop = loop;
    this.tasks = tasks;
  }

  /** Call this whenever the network of a task has been opened. That ends the polling of an earlier call. */
  void watch(String taskId) {
    tasks.apply(taskId).filter(open -> !ports(open).isEmpty() && !RequiredNetworks.overlayIds(open.task()).isEmpty())
        .ifPresent(open -> pollAfter(open, Duration.ZERO, List.of()));
  }

  private void pollAfter(OpenTask open, Duration waited, List<Redirect> written) {
    Duration delay = Collections.max(List.of(MIN_POLL, Collections.min(List.of(MAX_POLL, waited.dividedBy(POLL_DIVISOR)))));
    loop.schedule(delay, () -> {
      if (tasks.apply(open.task().getId()).filter(current -> current == open).isPresent()) {
        poll(open, waited.plus(delay), written);
      }
    });
  }

  private void poll(OpenTask open, Duration waited, List<Redirect> written) {
    try {
      Map<Port, Set<IpAddress>> listeners = listeners(open);
      List<Redirect> wanted = ports(open).stream().filter(listeners::containsKey)
          .flatMap(port -> redirects(open, port, listeners.get(port)).stream()).toList();
      if (!wanted.equals(written)) {
        write(open, wanted);
      }
      if (!listeners.keySet().containsAll(ports(open))) {
        pollAfter(open, waited, wanted);
      }
    } catch (KernelException failure) {
      log.debug("cannot check the servers of task {}: {}", open.task().getId(), failure.getMessage());
      pollAfter(open, waited, written);
    }
  }

  private static List<Port> ports(OpenTask open) {
    return open.task().getEndpoint().getPortsList().stream().filter(port -> port.getProtocol() != PortConfig.Protocol.SCTP)
        .map(port -> new Port(port.getProtocol() == PortConfig.Protocol.UDP, port.getTargetPort())).distinct().toList();
  }

  private static Map<Port, Set<IpAddress>> listeners(OpenTask open) {
    Map<Port, Set<IpAddress>> listeners = new HashMap<>();
    ports(open).stream().map(Port::datagrams).distinct().forEach(datagrams -> open.namespace().listeners(datagrams)
        .forEach((number, addresses) -> listeners.put(new Port(datagrams, number), addresses)));
    return listeners;
  }

  /** None for a server that listens on all addresses, or only on loopback. */
  private static List<Redirect> redirects(OpenTask open, Port port, Set<IpAddress> bound) {
    List<IpAddress> own = bound.stream().filter(open.addresses()::contains).sorted().toList();
    return open.outside().addresses().stream().filter(outside -> !bound.contains(outside))
        .flatMap(outside -> own.stream().filter(address -> address.isIpv4() == outside.isIpv4()).limit(1)
            .map(address -> new Redirect(port, outside, address)))
        .toList();
  }

  private static void write(OpenTask open, List<Redirect> redirects) {
    redirects.stream().collect(Collectors.groupingBy(Redirect::family, Collectors.mapping(Redirect::rule, Collectors.toList())))
        .forEach((family, rules) -> {
          Chain chain = new Chain(Optional.of("type nat hook prerouting priority -110"), rules);
          open.namespace().filter(new RuleTable(family, TABLE, Map.of(), Map.of("published", chain)).replacing());
        });
  }
}
