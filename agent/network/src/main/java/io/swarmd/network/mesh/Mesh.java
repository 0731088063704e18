package io.swarmd.network.mesh;

import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.PublishedPorts;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.ClusterNetworks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes ports by writing packet rules and routes to this node's kernel. The rules are computed by the pure classes of this
 * package. The rules of an earlier daemon stay until the first call of {@link #apply}.
 */
public final class Mesh implements PublishedPorts {

  static final String INGRESS_LINK = "swarmd-ingress";

  private static final Logger log = LoggerFactory.getLogger(Mesh.class);

  private final ReservedPorts reservedPorts;
  private final HostPorts hostPorts;
  private final RuleWriter rules;
  private final MeshRouting routing;
  private final ReachedTasks reached;
  private final DatagramFlows senders;
  private final UfwDenials denials;
  /** Containers that are about to start and that publish ports in host mode. */
  private final Map<String, Task> starting = new HashMap<>();
  /** The runtime's bridges. They stay after their last task, because the next container runs before its bridge is known. */
  private final Map<String, BridgePolicy> bridges = new HashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private Last last = new Last(ClusterNetworks.NOTHING, Node.getDefaultInstance(), List.of());
  private Optional<IngressTopology> topology = Optional.empty();
  private Gateways gateways;

  /** The latest arguments of {@link Mesh#apply}. */
  private record Last(ClusterNetworks state, Node node, Collection<LocalTask> tasks) {}

  public Mesh(Kernel kernel) {
    this(kernel, ProgramOutput::of);
  }

  /** @param commandRunner runs iptables on the node, and returns its output if it succeeds */
  Mesh(Kernel kernel, Function<List<String>, Optional<String>> commandRunner) {
    NetworkNamespace node = kernel.own();
    this.denials = new UfwDenials(commandRunner);
    this.reservedPorts = new ReservedPorts(node, new LoopbackProxy(node, Executors.newVirtualThreadPerTaskExecutor())::serve);
    this.rules = new RuleWriter(node);
    this.hostPorts = new HostPorts(reservedPorts, rules.earlier());
    this.routing = new MeshRouting(node, commandRunner);
    this.reached = new ReachedTasks(node);
    this.senders = new DatagramFlows(node);
  }

  /** Runs the work under the lock. */
  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public PortStatus open(Task task, OutsideLink outside) {
    return locked(() -> {
      PortStatus ports = hostPorts.open(task, outside, port -> publication(Set.of()).isPublishedBy(task.getServiceId(), port));
      writeHostPorts(hostPorts.keys(task.getId()));
      return ports;
    });
  }

  @Override
  public void freePortsFor(Task container) {
    if (!HostPorts.numbers(container).isEmpty()) {
      locked(() -> {
        starting.put(container.getId(), container);
        if (!rules.areInherited()) {
          write();
        }
        return null;
      });
    }
  }

  @Override
  public void close(String taskId) {
    locked(() -> {
      Set<PortRange> closed = new HashSet<>(hostPorts.keys(taskId));
      Stream.ofNullable(starting.remove(taskId)).map(HostPorts::numbers).forEach(closed::addAll);
      hostPorts.close(taskId);
      writeHostPorts(closed);
      return null;
    });
  }

  private void writeHostPorts(Set<PortRange> changed) {
    if (changed.isEmpty()) {
      return;
    }
    if (rules.areInherited()) {
      Stream.of(Family.values()).forEach(family -> rules.change(changed, family, hostPorts(family)));
      senders.redirectOnly(changed.stream().collect(Collectors.toMap(port -> port, port -> hostPorts.targetsOf(port))));
    } else {
      write();
    }
  }

  private Map<PortRange, RuleTable> hostPorts(Family family) {
    return hostPorts.all().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, port -> PortRules.hostMode(family, port.getValue())));
  }

  @Override
  public void apply(ClusterNetworks state, Node self, Collection<LocalTask> tasks) {
    locked(() -> {
      last = new Last(state, self, List.copyOf(tasks));
      write();
      return null;
    });
  }

  @Override
  public void retryUnanswered(Map<PortRange, Set<String>> avoided) {
    Set<String> nodeIds = avoided.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    NavigableSet<PortRange> ports = new TreeSet<>(avoided.keySet());
    locked(() -> {
      Set<IpAddress> addresses = new HashSet<>(EngineTasks.addressesOn(nodeIds, last.state));
      topology.stream().flatMap(known -> known.peers().stream()).filter(peer -> nodeIds.contains(peer.nodeId()))
          .forEach(peer -> Stream.of(Family.values()).map(peer::address).forEach(addresses::add));
      reached.node.forgetUnanswered(addresses, port -> new PortRange(Protocol.TCP, port).findIn(ports).isPresent());
      return null;
    });
  }

  @Override
  public CompletableFuture<List<String>> repair() {
    return locked(() -> {
      if (topology.isEmpty()) {
        return CompletableFuture.completedFuture(List.of());
      }
      List<String> restored = new ArrayList<>();
      if (rules.repair()) {
        restored.add("the rules of published ports");
      }
      MeshRouting.Applied applied = routing.apply(topology.get());
      gateways = applied.gateways();
      bridges.keySet().removeIf(bridge -> !gateways.exists(bridge));
      restored.addAll(applied.missing());
      write();
      senders.compare();
      return routing.repairFirewall().thenCombine(denials.refresh().thenAccept(this::writeDenials),
          (more, _) -> Stream.concat(restored.stream(), more.stream()).toList());
    });
  }

  private void writeDenials(boolean haveChanged) {
    locked(() -> {
      if (haveChanged && topology.isPresent()) {
        try {
          write();
        } catch (KernelException failure) {
          log.warn("cannot apply the rules of ufw to published ports: {}", failure.getMessage());
        }
      }
      return null;
    });
  }

  @Override
  public String problem() {
    return routing.problem();
  }

  @Override
  public List<NetworkFault> faults() {
    return routing.faults();
  }

  @Override
  public Set<PortRange> busy() {
    return reservedPorts.unavailable();
  }

  @Override
  public void retryBusy() {
    locked(() -> {
      if (reservedPorts.hasFreedPort()) {
        write();
      }
      return null;
    });
  }

  private void write() {
    last.tasks.stream().map(LocalTask::outside).forEach(link -> bridges.put(link.gateway(), link.policy()));
    bridges.values().removeIf(BridgePolicy.CUSTOM::equals);
    IngressTopology now = IngressTopology.of(last.state, last.node, last.tasks,
        Stream.concat(hostPorts.gateways().stream(), bridges.keySet().stream()).collect(Collectors.toSet()));
    if (!topology.equals(Optional.of(now))) {
      boolean onlyContainers = topology.filter(now::differsOnlyInContainers).isPresent();
      topology = Optional.empty();
      gateways = onlyContainers ? routing.applyContainers(now, gateways) : routing.apply(now).gateways();
      topology = Optional.of(now);
    }
    Publication publication = publication(now.peers());
    Map<PortRange, HostPort> alone = hostPorts.all();
    Set<PortRange> published = publication.ports();
    Set<PortRange> containers = containerPorts();
    // Done once for both address families, so that a port reserved for one is not released for the other.
    reservedPorts.reserveOnly(without(containers, published), alone.keySet(), UnavailablePorts.tunnelPort(last.node));
    NavigableSet<PortRange> ofOthers = new TreeSet<>(containers);
    ofOthers.addAll(reservedPorts.unavailable());
    ofOthers.addAll(alone.keySet());
    List<PortRange> ranges = published.stream().filter(range -> !range.isSingle()).toList();
    List<IpAddress> nodes = last.state.nodes().values().stream()
        .flatMap(other -> Stream.concat(Stream.of(other.getDataAddress()), other.getAddressesList().stream()))
        .flatMap(address -> IpAddress.parse(address).stream()).toList();
    Map<PortRange, PortTargets> byIpv4 = publication.targets(Family.IPV4, published);
    Map<PortRange, Set<IpAddress>> validTargets = new HashMap<>();
    for (Family family : Family.values()) {
      Map<PortRange, RuleTable> ports = new HashMap<>(hostPorts(family));
      publication.targets(family, published).forEach((key, targets) -> {
        NavigableSet<PortRange> skipped = key.partsIn(ofOthers);
        ListenAddresses addresses = publication.listenAddresses(key);
        if (!key.isSingle()) {
          ports.put(key, PortRules.range(family, key, targets, addresses, skipped));
        } else if (skipped.isEmpty()) {
          ports.put(key, PortRules.ingress(family, key, targets, !byIpv4.get(key).all().isEmpty(), addresses));
        } else {
          ports.merge(key, PortRules.forwarded(family, key, targets), (one, other) -> one.with(List.of(other)));
        }
        for (PortRange open : openParts(key, skipped, alone.keySet())) {
          Set<IpAddress> all = validTargets.computeIfAbsent(open, port -> new HashSet<>(hostPorts.targetsOf(port)));
          targets.all().forEach(target -> all.add(target.address()));
        }
      });
      RuleTable common = new MeshRules(family, gateways, now.peers(), nodes).common()
          .with(List.of(PortRules.rangeDispatch(family, ranges),
              new BoundaryRules(family, gateways, bridges, last.tasks, denials.rules(family)).table()));
      rules.write(new PublishedTable(family, common, ports));
    }
    alone.keySet().forEach(key -> validTargets.putIfAbsent(key, hostPorts.targetsOf(key)));
    reached.update(last.tasks, publication, gateways);
    senders.redirect(validTargets);
  }

  /** Returns the parts of a range that lead to tasks on this node: all but the ports of other programs. */
  private static List<PortRange> openParts(PortRange range, Set<PortRange> skipped, Set<PortRange> ofProcesses) {
    return PortRange.split(Stream.concat(Stream.of(range), skipped.stream()).toList()).stream()
        .filter(part -> !skipped.contains(part) || ofProcesses.contains(part)).toList();
  }

  private Publication publication(Set<IngressPeer> peers) {
    return new Publication(last.node.getId(), last.state, last.tasks, peers, EngineTasks.of(last.state));
  }

  /** Returns the ports that containers publish in host mode, or are about to. */
  private Set<PortRange> containerPorts() {
    Set<PortRange> ports = Stream.concat(starting.values().stream(), last.tasks.stream().map(LocalTask::task))
        .flatMap(task -> HostPorts.numbers(task).stream()).collect(Collectors.toSet());
    return without(hostPorts.all().keySet(), ports);
  }

  private static Set<PortRange> without(Set<PortRange> some, Set<PortRange> all) {
    return all.stream().filter(port -> !some.contains(port)).collect(Collectors.toSet());
  }

  @Override
  public void erase() {
    apply(ClusterNetworks.NOTHING, Node.getDefaultInstance(), List.of());
    locked(() -> {
      rules.erase();
      routing.erase();
      bridges.clear();
      topology = Optional.empty();
      return null;
    });
  }

  @Override
  public void close() {
    locked(() -> {
      reservedPorts.close();
      topology = Optional.empty();
      return null;
    });
  }

  /**
   * The addresses that connections to published ports are sent to. When one disappears, its connections must be deleted from the
   * kernel's table, or the kernel would send their packets there forever.
   */
  private static final class ReachedTasks {

    private final NetworkNamespace node;
    private Optional<Set<IpAddress>> reached = Optional.empty();

    ReachedTasks(NetworkNamespace node) {
      this.node = node;
    }

    /** Returns the addresses that an earlier daemon sent connections to. */
    private Set<IpAddress> earlierTargets(Gateways gateways) {
      return node.trackedDestinations().stream().filter(partner -> IngressPeer.isPeerAddress(partner)
          || gateways.isProcess(partner))
          .collect(Collectors.toSet());
    }

    /** @param tasks all tasks of this node, including those that take no new connections */
    void update(Collection<LocalTask> tasks, Publication publication, Gateways gateways) {
      Set<IpAddress> now = new HashSet<>(publication.onEngines().addresses());
      tasks.forEach(task -> now.addAll(task.outside().addresses()));
      publication.reachablePeers().forEach(peer -> Stream.of(Family.values()).map(peer::address).forEach(now::add));
      Set<IpAddress> gone = new HashSet<>(reached.orElseGet(() -> earlierTargets(gateways)));
      gone.removeAll(now);
      if (!gone.isEmpty()) {
        node.endConnections(gone);
      }
      reached = Optional.of(now);
    }
  }

  /**
   * Redirects datagrams of clients that send without a pause. The kernel applies NAT rules only to the first packet of such a
   * flow, so the flow must be reset whenever the targets of a port change.
   */
  private static final class DatagramFlows {

    private final NetworkNamespace node;
    private Map<PortRange, Set<IpAddress>> redirected = Map.of();

    DatagramFlows(NetworkNamespace node) {
      this.node = node;
    }

    /** @param validTargets all target addresses by port */
    void redirect(Map<PortRange, Set<IpAddress>> validTargets) {
      NavigableSet<PortRange> before = new TreeSet<>(redirected.keySet());
      NavigableSet<PortRange> now = new TreeSet<>(validTargets.keySet());
      Map<PortRange, Set<IpAddress>> changed = new HashMap<>();
      for (PortRange piece : PortRange.split(Stream.concat(before.stream(), now.stream()).toList())) {
        Optional<Set<IpAddress>> targets = piece.findIn(now).map(validTargets::get);
        if (!targets.equals(piece.findIn(before).map(redirected::get))) {
          changed.put(piece, targets.orElse(Set.of()));
        }
      }
      redirectOnly(changed);
      redirected = Map.copyOf(validTargets);
    }

    /** Redirects the flows of these ports only. Used alone while only host-mode ports are known. */
    void redirectOnly(Map<PortRange, Set<IpAddress>> validTargets) {
      Map<PortRange, Set<IpAddress>> ports = new HashMap<>();
      validTargets.forEach((port, addresses) -> {
        if (port.protocol() != Protocol.TCP) {
          ports.put(port, Set.copyOf(addresses));
        }
      });
      if (!ports.isEmpty()) {
        node.redirectDatagrams(ports);
      }
    }

    /** Checks the flows of all ports, because the rules may have been changed by others for a while. */
    void compare() {
      redirectOnly(redirected);
    }
  }
}
