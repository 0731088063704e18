package io.swarmd.allocator.book;

import io.swarmd.allocator.pool.NumberPool;
import io.swarmd.allocator.pool.SubnetPool;
import io.swarmd.allocator.pool.Subnets;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortNumber;
import io.swarmd.store.ordered.Multimaps;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Everything that is allocated, to stored objects and to pending proposals. Nothing is allocated twice. Not thread-safe. */
public final class Book {

  /** The first VXLAN id that is chosen automatically. Lower ones are used only if a network asks for them. */
  private static final int VXLAN_AUTOMATIC_FIRST = 4_096;
  private static final int VXLAN_LAST = 16_777_215;

  private final Subnets subnetPools;
  private final NumberPool vxlanIds = new NumberPool(VXLAN_LAST, VXLAN_AUTOMATIC_FIRST, VXLAN_LAST);
  private final Ports ports;
  private final Map<String, AllocatedNetwork> networks = new HashMap<>();
  private final Map<Subject, Set<Claim>> held = new HashMap<>();
  /** Fixed addresses by the ids of their services. */
  private final Map<String, List<Claim>> fixed = new HashMap<>();
  /** The ids of services, by the ids of their tasks. */
  private final Map<String, String> servicesOfTasks = new HashMap<>();
  /** By network and service: the IPv4 addresses of the service and its tasks. */
  private final Map<String, Map<String, Integer>> addresses = new HashMap<>();

  public Book(Subnets subnetPools, PortRules portRules) {
    this.subnetPools = subnetPools;
    this.ports = new Ports(portRules);
  }

  /** The subnet pools of both address families. */
  public Subnets subnetPools() {
    return subnetPools;
  }

  /** The IPv4 subnets. */
  public SubnetPool subnets() {
    return subnetPools.ipv4();
  }

  public NumberPool vxlanIds() {
    return vxlanIds;
  }

  public Optional<AllocatedNetwork> network(String id) {
    return Optional.ofNullable(networks.get(id));
  }

  public void add(AllocatedNetwork network) {
    networks.put(network.network().getId(), network);
  }

  /** Removes a network and releases its resources. Addresses that others still hold in it no longer count. */
  public void removeNetwork(String id) {
    AllocatedNetwork network = networks.remove(id);
    if (network != null) {
      network.pools().forEach(pool -> subnetPools.release(pool.subnet()));
      network.vxlanIds().forEach(vxlanIds::release);
    }
  }

  public boolean holds(Subject subject, Claim claim) {
    return held.getOrDefault(subject, Set.of()).contains(claim);
  }

  public Set<Claim> heldBy(Subject subject) {
    return Set.copyOf(held.getOrDefault(subject, Set.of()));
  }

  /**
   * Allocates a claim to an object. Returns true also if the object has it already, and false if another one has it or it does
   * not exist.
   */
  public boolean take(Subject subject, Claim claim) {
    if (holds(subject, claim)) {
      return true;
    }
    boolean taken = switch (claim) {
      case Claim.Address address -> network(address.networkId()).filter(n -> n.take(address.address())).isPresent();
      case Claim.Port port -> ports.take(port.port());
    };
    if (taken) {
      remember(subject, claim);
    }
    return taken;
  }

  /**
   * Allocates an address in a network. An object has at most one address of each family. If it still holds one that it released
   * recently, it gets that one again.
   */
  public Optional<IpAddress> takeAddress(Subject subject, AllocatedNetwork network, AddressFamily family) {
    String id = network.network().getId();
    for (Claim claim : held.getOrDefault(subject, Set.of())) {
      if (claim instanceof Claim.Address address && address.networkId().equals(id)
          && address.address().family() == family) {
        return Optional.of(address.address());
      }
    }
    Optional<IpAddress> address = network.takeNext(family, next -> !isFixed(new Claim.Address(id, next)));
    address.ifPresent(taken -> remember(subject, new Claim.Address(id, taken)));
    return address;
  }

  private boolean isFixed(Claim address) {
    return !fixed.isEmpty() && fixed.values().stream().anyMatch(claims -> claims.contains(address));
  }

  /**
   * Sets the fixed addresses of a service. They are not chosen automatically, also while it has no task.
   *
   * @return those that it had before
   */
  public List<Claim> fixAddresses(String serviceId, List<Claim> wanted) {
    return Objects.requireNonNullElse(wanted.isEmpty() ? fixed.remove(serviceId) : fixed.put(serviceId, wanted), List.of());
  }

  public static boolean portExists(PortNumber port) {
    return Ports.exists(port);
  }

  /** Whether the port must not be allocated to any service. */
  public boolean portForbidden(PortNumber port) {
    return ports.forbidden(port);
  }

  /**
   * Sets the ports that a service publishes on the nodes of its tasks. They are not chosen automatically for other services.
   *
   * @return the ports that no service publishes this way any more
   */
  public Set<PortNumber> hostPorts(String serviceId, Set<PortNumber> wanted) {
    return ports.onHosts().put(serviceId, wanted);
  }

  public Optional<PortNumber> takePort(Subject subject, Protocol protocol) {
    Optional<PortNumber> port = ports.takeNext(protocol);
    port.ifPresent(taken -> remember(subject, new Claim.Port(taken)));
    return port;
  }

  /**
   * Changes the claims of an object to exactly these.
   *
   * @return the released claims. Claims in {@code wanted} that another object has are not taken from it.
   */
  public Set<Claim> settle(Subject subject, Set<Claim> wanted) {
    if (wanted.isEmpty() && !held.containsKey(subject)) {
      return Set.of();
    }
    wanted.forEach(claim -> take(subject, claim));
    Set<Claim> surplus = new HashSet<>(held.getOrDefault(subject, Set.of()));
    surplus.removeAll(wanted);
    surplus.forEach(claim -> release(subject, claim));
    return surplus;
  }

  /** Chooses the next address of the network, or the next port, after this one. */
  public void continueAfter(Claim claim) {
    switch (claim) {
      case Claim.Address address -> network(address.networkId()).ifPresent(n -> n.continueAfter(address.address()));
      case Claim.Port port -> ports.continueAfter(port.port());
    }
  }

  /** The number of claims, for tests and metrics. */
  public int claims() {
    return held.values().stream().mapToInt(Set::size).sum();
  }

  /** All allocated ports and the addresses in existing networks. */
  public List<Claim> everythingHeld() {
    return held.values().stream().flatMap(Set::stream)
        .filter(claim -> !(claim instanceof Claim.Address address) || networks.containsKey(address.networkId()))
        .toList();
  }

  private void remember(Subject subject, Claim claim) {
    held.computeIfAbsent(subject, key -> new HashSet<>()).add(claim);
    count(subject, claim, 1);
  }

  /** Call this before the task takes anything, so that its addresses count for its service. */
  public void addTask(String taskId, String serviceId) {
    servicesOfTasks.putIfAbsent(taskId, serviceId);
  }

  /** Call this once the task holds nothing. */
  public void removeTask(String taskId) {
    servicesOfTasks.remove(taskId);
  }

  /** How many IPv4 addresses of a network each service has, together with its tasks. */
  public Map<String, Integer> addressesByService(String networkId) {
    return Collections.unmodifiableMap(addresses.getOrDefault(networkId, Map.of()));
  }

  private void count(Subject subject, Claim claim, int more) {
    if (!(claim instanceof Claim.Address address) || address.address().family() != AddressFamily.IPV4) {
      return;
    }
    String serviceId = subject.kind() == Subject.Kind.SERVICE ? subject.id() : servicesOfTasks.get(subject.id());
    if (serviceId != null) {
      addresses.computeIfAbsent(address.networkId(), id -> new HashMap<>())
          .merge(serviceId, more, (now, by) -> now + by == 0 ? null : now + by);
      addresses.remove(address.networkId(), Map.of());
    }
  }

  private void release(Subject subject, Claim claim) {
    count(subject, claim, -1);
    Multimaps.remove(held, subject, claim);
    switch (claim) {
      case Claim.Address address -> network(address.networkId()).ifPresent(n -> n.release(address.address()));
      case Claim.Port port -> ports.release(port.port());
    }
  }

  /** The ports published on every node, with separate numbers for each protocol (scheduling sheet, 3.8). */
  private static final class Ports {

    private final PortRules rules;
    private final Map<Protocol, NumberPool> byProtocol = new EnumMap<>(Protocol.class);
    private final HostPorts onHosts = new HostPorts();

    Ports(PortRules rules) {
      this.rules = rules;
    }

    static boolean exists(PortNumber port) {
      return port.number() > 0 && port.number() <= PortRules.LAST;
    }

    boolean forbidden(PortNumber port) {
      return rules.forbidden().contains(port.number());
    }

    HostPorts onHosts() {
      return onHosts;
    }

    boolean take(PortNumber port) {
      return exists(port) && numbers(port.protocol()).take(port.number());
    }

    /** Takes the next port that is neither forbidden nor published by tasks on their own nodes. */
    Optional<PortNumber> takeNext(Protocol protocol) {
      var number = numbers(protocol).takeNext(next -> {
        PortNumber port = new PortNumber(protocol, next);
        return !forbidden(port) && !onHosts.contains(port);
      });
      return number.isEmpty() ? Optional.empty() : Optional.of(new PortNumber(protocol, number.getAsInt()));
    }

    /** Chooses the next port after this one. */
    void continueAfter(PortNumber port) {
      numbers(port.protocol()).continueAfter(port.number());
    }

    void release(PortNumber port) {
      numbers(port.protocol()).release(port.number());
    }

    private NumberPool numbers(Protocol protocol) {
      return byProtocol.computeIfAbsent(protocol, key ->
          new NumberPool(PortRules.LAST, rules.automaticFirst(), rules.automaticLast()));
    }
  }

  /** The ports that services publish on the nodes of their tasks. Several services may use the same port. */
  private static final class HostPorts {

    private final Map<String, Set<PortNumber>> byService = new HashMap<>();
    private final Map<PortNumber, Integer> users = new HashMap<>();

    boolean contains(PortNumber port) {
      return users.containsKey(port);
    }

    /**
     * Sets the ports of a service.
     *
     * @return the ports that no service uses any more
     */
    Set<PortNumber> put(String serviceId, Set<PortNumber> ports) {
      Set<PortNumber> before = ports.isEmpty() ? byService.remove(serviceId) : byService.put(serviceId, ports);
      ports.forEach(port -> users.merge(port, 1, Integer::sum));
      Set<PortNumber> freed = new HashSet<>();
      for (PortNumber port : before == null ? Set.<PortNumber>of() : before) {
        if (users.merge(port, -1, (now, less) -> now + less == 0 ? null : now + less) == null) {
          freed.add(port);
        }
      }
      return freed;
    }
  }
}
