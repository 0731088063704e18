package io.swarmd.network;

import io.swarmd.api.PortConfig;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.rules.Chain;
import io.swarmd.network.rules.RuleTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets published ports reach servers that bind to the address of their host name. Clients arrive at the task's address on the
 * node's bridge, while the host name is that of an overlay network. Under Compose, both are the same. The kernel reports no new
 * listener, so a task is polled until it listens on all its published ports, or on enough of a range to show how it binds them.
 * Not thread-safe: runs on one loop.
 */
final class BoundServers {

  static final String TABLE = "swarmd_ports";

  private static final Logger log = LoggerFactory.getLogger(BoundServers.class);
  private static final Duration MIN_POLL = Duration.ofMillis(200);
  private static final Duration MAX_POLL = Duration.ofMinutes(1);
  /** Between those limits, the interval is this fraction of the time waited. Some ports never get a listener. */
  private static final int POLL_DIVISOR = 50;

  private record Redirect(PortRange ports, IpAddress from, IpAddress to) {

    String family() {
      return from.isIpv4() ? "ip" : "ip6";
    }

    String rule() {
      return "%s daddr %s %s dport %s dnat to %s".formatted(family(), from, ports.protocolName(), ports.numbers(), to);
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
    tasks.apply(taskId).filter(open -> !RequiredNetworks.overlayIds(open.task()).isEmpty()).ifPresent(open -> {
      List<PortRange> ports = PublishedRange.of(open.task()).stream().map(PublishedRange::targets)
          .filter(targets -> targets.protocol() != PortConfig.Protocol.SCTP).distinct().toList();
      if (!ports.isEmpty()) {
        pollAfter(open, ports, Duration.ZERO, List.of());
      }
    });
  }

  private void pollAfter(OpenTask open, List<PortRange> ports, Duration waited, List<Redirect> written) {
    Duration delay = Collections.max(List.of(MIN_POLL, Collections.min(List.of(MAX_POLL, waited.dividedBy(POLL_DIVISOR)))));
    loop.schedule(delay, () -> {
      if (tasks.apply(open.task().getId()).filter(current -> current == open).isPresent()) {
        poll(open, ports, waited.plus(delay), written);
      }
    });
  }

  private void poll(OpenTask open, List<PortRange> ports, Duration waited, List<Redirect> written) {
    try {
      NavigableMap<PortRange, Set<IpAddress>> listeners = listeners(open, ports);
      // The servers of a range open and close their ports all the time, so its rule stays once it is written.
      List<Redirect> wanted = new ArrayList<>();
      boolean isComplete = true;
      for (PortRange range : ports) {
        Set<PortRange> listening = range.partsIn(listeners.navigableKeySet());
        List<Redirect> kept = written.stream().filter(old -> !range.isSingle() && old.ports().equals(range)).toList();
        wanted.addAll(!kept.isEmpty() ? kept : redirects(open, range,
            listening.stream().flatMap(port -> listeners.get(port).stream()).collect(Collectors.toSet())));
        isComplete &= !kept.isEmpty() || listening.size() >= Math.min(range.size(), PublishedRange.MIN_SIZE);
      }
      if (!wanted.equals(written)) {
        write(open, wanted);
      }
      if (!isComplete) {
        pollAfter(open, ports, waited, wanted);
      }
    } catch (KernelException failure) {
      log.debug("cannot check the servers of task {}: {}", open.task().getId(), failure.getMessage());
      pollAfter(open, ports, waited, written);
    }
  }

  private static NavigableMap<PortRange, Set<IpAddress>> listeners(OpenTask open, List<PortRange> ports) {
    NavigableMap<PortRange, Set<IpAddress>> listeners = new TreeMap<>();
    ports.stream().map(PortRange::protocol).distinct().forEach(protocol ->
        open.namespace().listeners(protocol == PortConfig.Protocol.UDP)
            .forEach((number, addresses) -> listeners.put(new PortRange(protocol, number), addresses)));
    return listeners;
  }

  /** None for a server that listens on all addresses, or only on loopback. */
  private static List<Redirect> redirects(OpenTask open, PortRange ports, Set<IpAddress> bound) {
    List<IpAddress> own = bound.stream().filter(open.addresses()::contains).sorted().toList();
    return open.outside().addresses().stream().filter(outside -> !bound.contains(outside))
        .flatMap(outside -> own.stream().filter(address -> address.isIpv4() == outside.isIpv4()).limit(1)
            .map(address -> new Redirect(ports, outside, address)))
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
