package io.swarmd.network;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.image.LruCache;
import io.swarmd.network.kernel.Deletion;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.liveness.PeerMonitor;
import io.swarmd.network.overlay.Beacons;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.EncryptionSwitch;
import io.swarmd.network.tunnel.NodeTunnel;
import io.swarmd.network.vip.VirtualIps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel's state in line with the managers' messages and the tasks on this node. It compares the two once a minute, and
 * sooner after a failure or when the kernel reports a deletion. Published ports are updated only when all tasks that an earlier
 * daemon left are known again. Not thread-safe: runs on one loop.
 */
final class NetworkReconciler {

  private static final Logger log = LoggerFactory.getLogger(NetworkReconciler.class);

  /** Changes within this time are written together. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(10);
  private static final Duration COMPARE_INTERVAL = Duration.ofMinutes(1);

  /** How often to check whether peers respond, and whether a machine without an address has one now. */
  private static final Duration TUNNEL_INTERVAL = Duration.ofSeconds(5);

  /** Most kernel errors are transient. */
  private static final Duration INITIAL_RETRY_DELAY = Duration.ofSeconds(1);

  /** Unused networks are kept this long, because another task may need them soon. */
  private static final Duration CLEANUP_DELAY = Duration.ofSeconds(10);

  /** Programs delete in bursts. */
  private static final Duration RESTORE_DELAY = Duration.ofMillis(100);

  /** Limits the work while another program keeps deleting. */
  private static final Duration RESTORE_PAUSE = Duration.ofMillis(900);

  private static final int MAX_IMAGE_NODES = 100;

  private final EventLoop loop;
  private final NetworkNamespace own;
  private final UnderlayWatch underlay;
  private final NodeTunnel tunnel;
  private final EncryptionSwitch encryption;
  private final Overlays overlays;
  private final VirtualIps virtualIps;
  private final OpenTasks tasks;
  private final IngressLeg ingress;
  private final UnclaimedLinks unclaimedLinks;
  private final NetworkServices helpers;
  private final Withdrawals withdrawals;
  private final Adoption adoption;
  private final DownTasks down = new DownTasks();
  private Optional<SavedNetworks> saved = Optional.empty();
  private Supplier<List<NetworkChange>> localProxyItems = List::of;
  private final PeerMonitor peers;
  private final BusyPorts busyPorts;
  private final BoundServers boundServers;
  private final CompletableFuture<Void> published = new CompletableFuture<>();
  /** Includes messages that are incomplete: more parts follow. */
  private ClusterNetworks incomplete = ClusterNetworks.NOTHING;
  /** As the managers sent it. */
  private ClusterNetworks received = ClusterNetworks.NOTHING;
  private volatile ClusterNetworks state = ClusterNetworks.NOTHING;
  /** The nodes that each published port avoids. */
  private Map<PortRange, Set<String>> avoidedShares = Map.of();

  /** The state that the name service and proxies use: without the targets to avoid. */
  private ClusterNetworks namesState = ClusterNetworks.NOTHING;
  /** Image transfer peers, least recently used evicted first. Messages list only the nodes that local tasks need. */
  private final Map<String, NetworkNode> imageNodes = new LruCache<>(MAX_IMAGE_NODES);
  private Node node = Node.getDefaultInstance();
  private final Set<Consumer<ClusterNetworks>> proxies = new HashSet<>();
  private final Set<Deletion> deletions = new HashSet<>();
  private volatile List<NetworkFault> serverFaults = List.of();
  private boolean restoring;
  private int foreignChanges;
  private boolean writeScheduled;
  private boolean cleanupScheduled;
  private boolean failed;
  private boolean retryScheduled;
  private Duration retryDelay = INITIAL_RETRY_DELAY;

  NetworkReconciler(EventLoop loop, NetworkNamespace own, UnderlayWatch underlay, NodeTunnel tunnel, Overlays overlays,
      VirtualIps virtualIps, OpenTasks tasks, IngressLeg ingress, NetworkServices helpers, PeerMonitor peers,
      BusyPorts busyPorts, Withdrawals withdrawals, EncryptionSwitch encryption) {
    this.loop = loop;
    this.own = own;
    this.underlay = underlay;
    this.tunnel = tunnel;
    this.encryption = encryption;
    encryption.onChange(this::scheduleWrite);
    this.overlays = overlays;
    this.virtualIps = virtualIps;
    this.tasks = tasks;
    this.ingress = ingress;
    this.unclaimedLinks = new UnclaimedLinks(own);
    this.helpers = helpers;
    this.peers = peers;
    this.busyPorts = busyPorts;
    this.boundServers = new BoundServers(loop, tasks::get);
    peers.onVerdictChange(this::scheduleWrite);
    this.withdrawals = withdrawals;
    this.adoption = new Adoption(loop, this::scheduleWrite);
    loop.schedule(COMPARE_INTERVAL, this::compare);
    loop.schedule(TUNNEL_INTERVAL, this::watchTunnel);
  }

  void update(NetworksMessage message) {
    incomplete = incomplete.after(message);
    if (!message.getMore()) {
      receive(incomplete);
      save();
    }
  }

  private void receive(ClusterNetworks latest) {
    boolean sameNodes = state.nodes().equals(latest.nodes());
    received = latest;
    down.retainListed(received);
    state = down.withdrawFrom(received);
    withdrawals.trackSwitches(tasks.all(), state);
    withdrawals.update(state);
    adoption.begin();
    if (!sameNodes) {
      checkForFirstAddress();
    }
    scheduleWrite();
  }

  void setDown(String taskId, boolean isDown) {
    if (down.set(taskId, isDown) && state != ClusterNetworks.NOTHING) {
      state = down.withdrawFrom(received);
      scheduleWrite();
    }
  }

  void saveIn(SavedNetworks file, Supplier<List<NetworkChange>> proxyItems) {
    localProxyItems = proxyItems;
    saved = Optional.of(file);
  }

  private void save() {
    if (state != ClusterNetworks.NOTHING) {
      saved.ifPresent(file -> file.saveSoon(new SavedNetworks.Snapshot(node, received)));
    }
  }

  /** Applies the saved state, unless a manager has sent one. */
  void restoreSaved() {
    saved.filter(_ -> received == ClusterNetworks.NOTHING).flatMap(SavedNetworks::load).ifPresent(snapshot -> {
      log.info("no manager responds, using the saved network state");
      BestEffort.of("restore the key of the tunnel", tunnel::restoreKey);
      configure(snapshot.node());
      down.addStopped(snapshot.state(), node.getId(), id -> tasks.get(id).isPresent() || adoption.isMissing(id));
      ClusterNetworks known = snapshot.state();
      receive(known.proxy().config().isPresent() ? known
          : known.after(NetworksMessage.newBuilder().setVersion(known.version()).addAllChanges(localProxyItems.get()).build()));
      // At once, because tasks start next.
      write();
    });
  }

  /** Includes changes that are not written yet. Thread-safe. */
  ClusterNetworks state() {
    return state;
  }

  /** Passes the state to a proxy, now and after each change. */
  void addProxy(Consumer<ClusterNetworks> proxy) {
    proxies.add(proxy);
    proxy.accept(namesState);
  }

  void removeProxy(Consumer<ClusterNetworks> proxy) {
    proxies.remove(proxy);
  }

  void configure(Node known) {
    node = known;
    save();
    overlays.dataPort(known.getVXLANUDPPort());
    attempt("set the address in the tunnels", () -> tunnel.configure(known));
    updateIngress();
    scheduleWrite();
  }

  private void updateIngress() {
    attempt("join the ingress network", () -> ingress.update(node));
  }

  private void attempt(String purpose, Runnable work) {
    retryAfterFailure(BestEffort.of(purpose, work));
  }

  /** Schedules a full comparison after a failure. The delay doubles while failures continue. */
  private void retryAfterFailure(boolean succeeded) {
    failed |= !succeeded;
    if (!succeeded && !retryScheduled && retryDelay.compareTo(COMPARE_INTERVAL) < 0) {
      retryScheduled = true;
      loop.schedule(retryDelay, () -> {
        retryScheduled = false;
        repair();
      });
      retryDelay = new Backoff(INITIAL_RETRY_DELAY, COMPARE_INTERVAL).next(retryDelay);
    }
  }

  /** Schedules a write of all changes, including those that arrive until then. */
  private void scheduleWrite() {
    if (!writeScheduled) {
      writeScheduled = true;
      loop.schedule(BATCH_DELAY, this::write);
    }
  }

  private void write() {
    writeScheduled = false;
    if (state != ClusterNetworks.NOTHING) {
      writeNodes();
      ClusterNetworks view = updateLiveness();
      virtualIps.update(view);
      if (view != namesState) {
        helpers.names().update(view);
        helpers.listener().ifPresent(listener -> listener.update(state));
        proxies.forEach(proxy -> proxy.accept(view));
        namesState = view;
      }
      tasks.update(state);
      attempt("let Docker Engines reach published ports", () -> ingress.updateEngines(state));
      if (adoption.isOver()) {
        attempt("update published ports", () -> writePorts(view));
        published.complete(null);
      }
    }
  }

  /** Shows other nodes what is live here. Returns the state without the targets to avoid. */
  private ClusterNetworks updateLiveness() {
    Set<IpAddress> live = new HashSet<>();
    // Also before it is serving, because other nodes may learn of that first.
    tasks.all().stream().map(open -> open.task().getId()).filter(id -> !withdrawals.has(id) && !down.has(id))
        .map(Beacons::ofTask).forEach(live::add);
    Set<PortRange> served = localTasks().stream().filter(LocalTask::serving).flatMap(task -> task.ingressPorts(state))
        .collect(Collectors.toSet());
    served.forEach(port -> live.add(Beacons.ofPort(port)));
    attempt("answer probes for live tasks", () -> ingress.setBeacons(live, !adoption.isOver()));
    peers.update(state, ingress.addresses());
    return peers.view(served);
  }

  private void writePorts(ClusterNetworks view) {
    helpers.ports().apply(view, node, localTasks());
    busyPorts.update();
    Map<PortRange, Set<String>> avoided = new HashMap<>();
    state.shares().forEach((port, shares) -> shares.keySet().stream().filter(id -> !view.shares().get(port).containsKey(id))
        .forEach(id -> avoided.computeIfAbsent(port, _ -> new HashSet<>()).add(id)));
    if (!avoidedShares.entrySet().containsAll(avoided.entrySet())) {
      helpers.ports().retryUnanswered(avoided);
    }
    avoidedShares = avoided;
  }

  private void writeNodes() {
    ClusterNetworks reached = state.with(imageNodes);
    tunnel.setPublicPeers(encryption.update(reached));
    attempt("change the peers of the tunnel", () -> tunnel.update(reached));
    retryAfterFailure(overlays.update(reached));
  }

  /** Makes a node reachable in the ingress network, even if no local task needs it. */
  void reach(NetworkNode other) {
    if (!other.equals(imageNodes.put(other.getNodeId(), other)) && state != ClusterNetworks.NOTHING) {
      writeNodes();
    }
  }

  private List<LocalTask> localTasks() {
    return tasks.all().stream().map(open -> new LocalTask(open.task(), open.outside(),
        open.isServing(state) && !withdrawals.has(open.task().getId()))).toList();
  }

  private void watchTunnel() {
    loop.schedule(TUNNEL_INTERVAL, this::watchTunnel);
    BestEffort.of("watch the tunnel", () -> warn(tunnel.watch()));
    encryption.check();
    checkForFirstAddress();
  }

  /** Other nodes cannot reach one that lacks an address, so that must not wait for the next comparison. */
  private void checkForFirstAddress() {
    BestEffort.of("find this node's address", () -> {
      if (underlay.isLoopback() ? underlay.findFirstAddress(state.with(imageNodes).nodes().values()) : underlay.hasReturned()) {
        // At once: a pending write must not come between the new address and the repair.
        repair();
      }
    });
  }

  private static void warn(int repaired) {
    if (repaired > 0) {
      log.warn("{} entries of this node's networks had drifted and were repaired", repaired);
    }
  }

  private void compare() {
    loop.schedule(COMPARE_INTERVAL, this::compare);
    repair();
    BestEffort.of("remove unclaimed interfaces", () -> unclaimedLinks.sweep(overlays.ports()));
    BestEffort.of("check the servers of published ports",
        () -> serverFaults = Ipv4OnlyServers.find(underlay.report().getAddressesList(), tasks.all()));
  }

  /** As of the last comparison. Thread-safe. */
  List<NetworkFault> serverFaults() {
    return serverFaults;
  }

  private void repair() {
    failed = false;
    warn(BestEffort.count("compare the tunnel", tunnel::repair) + overlays.repair()
        + BestEffort.count("compare virtual IPs", virtualIps::repair));
    tasks.repair();
    repairNode(() -> {
      updateIngress();
      write();
    });
    if (!failed) {
      retryDelay = INITIAL_RETRY_DELAY;
    }
  }

  /** Repairs the host namespace, which other programs also modify. */
  private void repairNode(Runnable beforePorts) {
    List<String> restored = new ArrayList<>();
    attempt("check the outbound links of tasks", () -> restored.addAll(helpers.outside().repair(connected())));
    attempt("check the VXLAN filter", () -> restored.addAll(overlays.filter().repair()));
    beforePorts.run();
    boolean begun = BestEffort.of("compare published ports", () -> helpers.ports().repair()
        .thenAccept(ports -> report(Stream.concat(restored.stream(), ports.stream()).toList())));
    retryAfterFailure(begun);
    if (!begun) {
      report(restored);
    }
  }

  private static void report(List<String> restored) {
    if (!restored.isEmpty()) {
      log.warn("another program has changed this node's network; restored: {}", String.join(", ", restored));
    }
  }

  private List<OutsideLinks.Connected> connected() {
    return tasks.all().stream().map(task -> new OutsideLinks.Connected(task.namespace(), task.outside())).toList();
  }

  /** Handles a kernel notification. */
  void deleted(Deletion deletion) {
    deletions.add(deletion);
    if (!restoring) {
      restoring = true;
      loop.schedule(RESTORE_DELAY, this::restore);
    }
  }

  private void restore() {
    List<Deletion> reported = List.copyOf(deletions);
    deletions.clear();
    restoring = !reported.isEmpty();
    if (restoring) {
      loop.schedule(RESTORE_PAUSE, this::restore);
      BestEffort.of("restore this node's network", () -> {
        List<OutsideLinks.Connected> connected = connected();
        if (reported.stream().anyMatch(deletion -> isLoss(deletion, connected))) {
          foreignChanges = own.foreignChanges();
          repairNode(state == ClusterNetworks.NOTHING ? () -> { } : this::updateIngress);
        }
      });
    }
  }

  /** Most deletions are swarmd's own: rules change with each task, and its interface ends with it. */
  private boolean isLoss(Deletion deletion, List<OutsideLinks.Connected> connected) {
    return switch (deletion) {
      case Deletion.OfLink(String name) -> name.equals(KernelNames.INGRESS) || helpers.outside().isNeeded(name, connected);
      case Deletion.OfPacketRules() -> own.foreignChanges() != foreignChanges;
      case Deletion.Other() -> true;
    };
  }

  /** Reports that no earlier daemon has left networks, as after a boot. Its tasks are gone, so ports must not wait for them. */
  void skipAdoption() {
    adoption.begin();
  }

  /** Reports a running task, which an earlier daemon may have started. */
  void expect(String taskId) {
    if (tasks.get(taskId).isEmpty()) {
      adoption.expect(taskId);
    } else {
      tasks.taskRunning();
    }
  }

  /** Reports that the network of a task is open. */
  void opened(String taskId) {
    adoption.resolved(taskId);
    boundServers.watch(taskId);
    scheduleWrite();
  }

  /** Stops new connections to a task. The result completes when the task may be stopped. */
  CompletableFuture<Void> withdraw(String taskId) {
    Optional<OpenTask> open = tasks.get(taskId);
    if (open.isEmpty() && !adoption.isMissing(taskId)) {
      return CompletableFuture.completedFuture(null);
    }
    scheduleWrite();
    CompletableFuture<Void> withdrawn = open.map(task -> withdrawals.begin(task, state))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
    // Until the first update of published ports, the rules of an earlier daemon may still send clients to the task.
    return published.isDone() ? withdrawn : withdrawn.thenCombine(awaitPublished(), (one, other) -> null);
  }

  private CompletableFuture<Void> awaitPublished() {
    CompletableFuture<Void> soon = published.copy();
    loop.schedule(Withdrawals.MAX_WAIT, () -> soon.complete(null));
    return soon;
  }

  /** Reports that a task left a network. Unused networks are removed after a while. */
  void scheduleCleanup() {
    if (!cleanupScheduled) {
      cleanupScheduled = true;
      loop.schedule(CLEANUP_DELAY, () -> {
        cleanupScheduled = false;
        tasks.trimPool();
        overlays.removeUnused();
      });
    }
  }

  /** Releases the network of a task that has ended. */
  void release(String taskId) {
    withdrawals.end(taskId);
    tasks.release(taskId);
    scheduleCleanup();
    adoption.resolved(taskId);
    scheduleWrite();
  }

  /** Stops writing until the next message of a manager, and drops the pre-created namespaces. */
  void reset() {
    tasks.dropPool();
    saved.ifPresent(SavedNetworks::flush);
    peers.stop();
    encryption.stop();
    state = ClusterNetworks.NOTHING;
  }

  /**
   * Tasks that an earlier daemon left running. Until each of them has an open network here or has ended, this node knows less
   * than the earlier daemon did, so that daemon's rules stay. Not thread-safe: runs on one loop.
   */
  static final class Adoption {

    /** The longest wait for missing tasks, for example when their Docker Engine is down. */
    static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final EventLoop loop;
    private final Runnable complete;
    private final Set<String> missing = new HashSet<>();
    private boolean begun;
    private boolean over;

    /** @param complete called once, when this node knows all of its tasks */
    Adoption(EventLoop loop, Runnable complete) {
      this.loop = loop;
      this.complete = complete;
    }

    /**
     * Reports a running task, which an earlier daemon may have started. After the first message of a manager, all tasks are new.
     */
    void expect(String taskId) {
      if (!begun) {
        missing.add(taskId);
      }
    }

    boolean isMissing(String taskId) {
      return missing.contains(taskId);
    }

    /** Reports that the network of a task is open, or that the task has ended. */
    void resolved(String taskId) {
      missing.remove(taskId);
      settle();
    }

    /** Starts the wait for missing tasks, at the first message of a manager. All tasks that were left are reported by then. */
    void begin() {
      if (!begun) {
        begun = true;
        loop.schedule(MAX_WAIT, this::onTimeout);
        settle();
      }
    }

    private void onTimeout() {
      if (!missing.isEmpty()) {
        log.warn("published ports of this node no longer forward to tasks that were not recovered in time: {}", missing);
        missing.clear();
        settle();
      }
    }

    private void settle() {
      if (begun && !over && missing.isEmpty()) {
        over = true;
        complete.run();
      }
    }

    boolean isOver() {
      return over;
    }
  }
}
