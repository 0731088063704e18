package io.swarmd.allocator;

import com.google.protobuf.Message;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Claim;
import io.swarmd.allocator.book.LastAllocated;
import io.swarmd.allocator.book.ReleasedAddresses;
import io.swarmd.allocator.book.StoredClaims;
import io.swarmd.allocator.book.Subject;
import io.swarmd.allocator.book.Subject.Kind;
import io.swarmd.allocator.pool.LocalSubnets;
import io.swarmd.allocator.pool.SubnetPool;
import io.swarmd.allocator.pool.Subnets;
import io.swarmd.allocator.rule.Lack;
import io.swarmd.api.Cluster;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.MachineRoutes;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.control.ObjectFailures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Tracks what is allocated during one leadership term, which objects must be decided, and which ones wait for a resource. The
 * cost of a call depends only on the objects that changed or whose wait has ended.
 */
final class Allocation {

  /** An object to write. */
  record Change(Subject subject, Message object) {}

  private final Book book;
  private final Networks networks;
  private final WaitingSubjects waiting = new WaitingSubjects();
  private final NetworkUse use = new NetworkUse();
  private final Map<Kind, Set<String>> toDecide = new EnumMap<>(Kind.class);
  private final Set<String> settledServices = new HashSet<>();
  private final Set<String> nodes = new HashSet<>();
  private final Set<String> doors = new LinkedHashSet<>();
  private final Quarantine quarantine = new Quarantine();
  private final Decisions decisions;

  Allocation(Optional<Cluster> cluster, AllocatorSettings settings) {
    List<Subnet> pools = cluster.stream().flatMap(c -> c.getDefaultAddressPoolList().stream())
        .flatMap(text -> Subnet.parse(text).stream()).toList();
    int size = cluster.map(Cluster::getSubnetSize).filter(bits -> bits != 0).orElse(SubnetPool.DEFAULT_SIZE);
    SubnetPool ipv4 =
        new SubnetPool(pools.isEmpty() ? List.of(SubnetPool.DEFAULT_POOL) : pools, size, settings.excludedSubnets());
    LocalSubnets ipv6 = new LocalSubnets(cluster.map(Cluster::getId).orElse(""), settings.excludedSubnets());
    book = new Book(new Subnets(ipv4, ipv6), settings.ports());
    networks = new Networks(book);
    decisions = new Decisions(book, networks, waiting, use, settledServices, this::reconsiderAll);
    for (Kind kind : Kind.values()) {
      toDecide.put(kind, new LinkedHashSet<>());
    }
  }

  Book book() {
    return book;
  }

  void observe(Network network) {
    String id = network.getId();
    switch (networks.observe(network)) {
      case KNOWN -> { /* nobody waits for it */ }
      case UNALLOCATED -> reconsider(new Subject(Kind.NETWORK, id));
      case ADDED -> {
        waiting.remove(new Subject(Kind.NETWORK, id));
        reconsiderAll(Lack.network(id));
        use.nodesUsing(id).forEach(this::reconsiderNode);
        if (networks.isIngress(id)) {
          reconsiderAll(Lack.INGRESS);
          nodes.forEach(this::reconsiderNode);
        }
      }
    }
  }

  void observe(Service service) {
    Subject subject = new Subject(Kind.SERVICE, service.getId());
    book.hostPorts(service.getId(), StoredClaims.hostPorts(service))
        .forEach(freed -> reconsiderAll(Lack.anyPort(freed.protocol())));
    fixAddresses(service.getId(), StoredClaims.fixedAddresses(service));
    release(subject, StoredClaims.of(service));
    settledServices.remove(service.getId());
    reconsider(subject);
  }

  void observe(Task task) {
    Subject subject = new Subject(Kind.TASK, task.getId());
    book.addTask(task.getId(), task.getServiceId());
    release(subject, StoredClaims.of(task));
    use.put(task).forEach(this::reconsiderNode);
    if (RouteProxy.is(task)) {
      doors.add(task.getId());
    }
    if (TaskStates.observed(task) == TaskState.NEW_VALUE || RouteProxy.is(task)) {
      reconsider(subject);
    } else {
      ignore(subject);
    }
  }

  void observe(Node node, Instant now) {
    nodes.add(node.getId());
    book.subnets().avoid(node.getId(), MachineRoutes.of(node.getDescription().getNetwork()));
    Subject subject = new Subject(Kind.NODE, node.getId());
    release(subject, StoredClaims.of(node, now));
    ReleasedAddresses.firstEnd(node, now).ifPresent(end -> quarantine.add(end, node.getId()));
    reconsider(subject);
    reconsiderAll(Lack.node(node.getId()));
  }

  /** Continues the sequences of the former leader, so that resources released a moment ago are not allocated first. */
  void continueSequences(StoreView view, Instant now) {
    LastAllocated.continueAfter(view, book);
    view.all(Table.NODE).forEach(node ->
        ReleasedAddresses.subnetsOfGone(node, book, now).forEach(book.subnets()::rest));
  }

  /** Releases the resources of a removed object; those of a node after some time. */
  void forget(Subject subject, Instant now) {
    ignore(subject);
    if (subject.kind() == Kind.NODE) {
      nodes.remove(subject.id());
      book.subnets().avoid(subject.id(), List.of());
      quarantine.addRemoved(now.plus(ReleasedAddresses.HOLD), subject.id());
      return;
    }
    release(subject, Set.of());
    switch (subject.kind()) {
      case NETWORK -> forgetNetwork(subject.id());
      case SERVICE -> forgetService(subject.id());
      default -> {
        doors.remove(subject.id());
        book.removeTask(subject.id());
        use.remove(subject.id()).forEach(this::reconsiderNode);
      }
    }
  }

  /**
   * Releases the addresses that nodes no longer use, after they were held for long enough.
   *
   * @param busy selects objects with a pending proposal; they are observed again when it ends
   */
  void releaseExpired(StoreView view, Instant now, Predicate<Subject> busy) {
    for (String nodeId : quarantine.due(now)) {
      Subject subject = new Subject(Kind.NODE, nodeId);
      Optional<Node> node = view.get(Table.NODE, nodeId);
      if (node.isEmpty()) {
        releaseRemoved(subject, now);
      } else if (!busy.test(subject)) {
        observe(node.get(), now);
      }
    }
  }

  private void releaseRemoved(Subject node, Instant now) {
    if (quarantine.overForRemoved(node.id(), now)) {
      release(node, Set.of());
    }
  }

  /** When {@link #releaseExpired} must be called next. */
  Optional<Instant> nextExpiry() {
    return quarantine.next();
  }

  /** Decides again what waits for its team's share. */
  void policyChanged() {
    reconsiderAll(AddressShares.POLICY);
  }

  /** Decides the doors again, whose networks may be others now. */
  void routesChanged() {
    decisions.forgetRoutes();
    doors.forEach(id -> reconsider(new Subject(Kind.TASK, id)));
  }

  /** Decides the object again and keeps what was allocated for it. */
  void retry(Subject subject) {
    reconsider(subject);
  }

  /** Does not decide the object until it is observed again. */
  void ignore(Subject subject) {
    toDecide.get(subject.kind()).remove(subject.id());
    waiting.remove(subject);
  }

  /** Releases what a network took for a failed proposal. Other objects release theirs when they are observed. */
  void proposalFailed(Subject subject) {
    if (subject.kind() == Kind.NETWORK) {
      networks.proposalFailed(subject.id());
    }
  }

  /**
   * Decides what to write now. Each kind of object comes after those whose allocation it may wait for, so that a wait that ends
   * in this call is decided in it.
   *
   * @param busy selects objects with a pending proposal. They are skipped and observed again when it ends.
   */
  List<Change> decide(StoreView view, Instant now, Predicate<Subject> busy, ObjectFailures failures) {
    List<Change> changes = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      if (toDecide.get(kind).isEmpty()) {
        continue; // the usual case after a proposal's outcome
      }
      Collection<String> stirred = toDecide.put(kind, new LinkedHashSet<>());
      stirred.stream().map(id -> new Subject(kind, id)).filter(busy.negate())
          .forEach(subject -> failures.attempt(subject, now, () -> decisions.of(subject, view, now).ifPresent(changes::add)));
    }
    return changes;
  }

  private void fixAddresses(String serviceId, List<Claim> wanted) {
    book.fixAddresses(serviceId, wanted).stream().filter(claim -> !wanted.contains(claim))
        .forEach(freed -> Lack.relievedBy(freed).forEach(this::reconsiderAll));
  }

  private void forgetService(String id) {
    fixAddresses(id, List.of());
    settledServices.remove(id);
    book.hostPorts(id, Set.of()).forEach(freed -> reconsiderAll(Lack.anyPort(freed.protocol())));
  }

  private void forgetNetwork(String id) {
    networks.forget(id);
    // The nodes with an address in this network lose it; their own attachments show which nodes these are.
    nodes.forEach(this::reconsiderNode);
    reconsiderAll(Lack.network(id));
    reconsiderAll(Lack.SUBNET);
    reconsiderAll(Lack.VXLAN_ID);
  }

  private void release(Subject subject, Set<Claim> kept) {
    // The hash of a port differs from JVM to JVM. It must not decide who is served first, or a simulation could not be repeated.
    book.settle(subject, kept).stream().map(Lack::relievedBy).sorted(Comparator.comparing(List::getFirst))
        .forEach(lacks -> lacks.forEach(this::reconsiderAll));
  }

  private void reconsiderAll(String lack) {
    waiting.shortOf(lack).forEach(this::reconsider);
  }

  private void reconsiderNode(String nodeId) {
    reconsider(new Subject(Kind.NODE, nodeId));
  }

  private void reconsider(Subject subject) {
    toDecide.get(subject.kind()).add(subject.id());
  }

  /** The times at which the released addresses of nodes become free. Holds at most one entry for each address. */
  private static final class Quarantine {

    private record Hold(Instant until, String nodeId) {}

    private final TreeSet<Hold> holds =
        new TreeSet<>(Comparator.comparing(Hold::until).thenComparing(Hold::nodeId));

    private final Map<String, Instant> removed = new HashMap<>();

    void add(Instant until, String nodeId) {
      holds.add(new Hold(until, nodeId));
    }

    /** Adds a removed node, whose addresses are all held until the given time. */
    void addRemoved(Instant until, String nodeId) {
      removed.put(nodeId, until);
      add(until, nodeId);
    }

    /** Whether all addresses of a removed node are free. Returns true only once. */
    boolean overForRemoved(String nodeId, Instant now) {
      return removed.containsKey(nodeId) && !removed.get(nodeId).isAfter(now) && removed.remove(nodeId) != null;
    }

    /** Removes and returns the nodes whose time has come. */
    List<String> due(Instant now) {
      List<String> nodeIds = new ArrayList<>();
      while (!holds.isEmpty() && !holds.first().until.isAfter(now)) {
        nodeIds.add(holds.pollFirst().nodeId);
      }
      return nodeIds;
    }

    Optional<Instant> next() {
      return holds.isEmpty() ? Optional.empty() : Optional.of(holds.first().until);
    }
  }
}
