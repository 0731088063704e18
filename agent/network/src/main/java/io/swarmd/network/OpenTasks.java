package io.swarmd.network;

import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskName;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.Leg;
import io.swarmd.network.overlay.LocalOverlay;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.vip.VirtualIps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open networks of this node's tasks. Methods block. Not thread-safe. */
final class OpenTasks {

  /**
   * The settings of Docker Engine for containers with their own network, and a longer timeout (in seconds) for half-closed
   * connections, which the kernel would otherwise forget while they are in use.
   */
  static final Map<String, String> SETTINGS = Map.of(
      "ipv4/ip_unprivileged_port_start", "0",
      "ipv4/ping_group_range", "0 2147483647",
      "netfilter/nf_conntrack_tcp_timeout_close_wait", "3600");

  private static final Logger log = LoggerFactory.getLogger(OpenTasks.class);

  private final Kernel kernel;
  private final KernelNames names;
  private final Overlays overlays;
  private final VirtualIps virtualIps;
  private final NetworkServices helpers;
  private final NamespacePool pool;
  private final TaskMtus mtus = new TaskMtus();
  private final Map<String, OpenTask> open = new HashMap<>();
  private ClusterNetworks state = ClusterNetworks.NOTHING;

  OpenTasks(
      Kernel kernel, KernelNames names, Overlays overlays, VirtualIps virtualIps, NetworkServices helpers, NamespacePool pool) {
    this.kernel = kernel;
    this.names = names;
    this.overlays = overlays;
    this.virtualIps = virtualIps;
    this.helpers = helpers;
    this.pool = pool;
  }

  Collection<OpenTask> all() {
    return open.values();
  }

  Optional<OpenTask> get(String taskId) {
    return Optional.ofNullable(open.get(taskId));
  }

  /** Opens the network of a process. One created by an earlier daemon is adopted unchanged. */
  ProcessNetwork open(Task task) {
    Optional<ProcessNetwork> existing = get(task.getId()).flatMap(OpenTask::process);
    if (existing.isPresent()) {
      return existing.get();
    }
    String name = names.task(task.getId());
    boolean isNew = kernel.names(name).isEmpty();
    NetworkNamespace namespace = Optional.of(task).filter(started -> isNew)
        .flatMap(started -> pool.take(started, name, port(started.getId())))
        .orElseGet(() -> kernel.create(name, SETTINGS));
    try {
      ProcessNetwork network = setUp(task, namespace);
      pool.planFor(task);
      return network;
    } catch (RuntimeException failure) {
      closeTask(task.getId());
      // A pre-created namespace already has virtual IPs and names.
      virtualIps.remove(namespace);
      helpers.names().detach(task.getId());
      namespace.close();
      if (isNew) {
        release(task.getId());
      }
      throw failure;
    }
  }

  /**
   * Creates what is missing. The name service does not need the interfaces, and both take a while, so they are set up in
   * parallel.
   */
  private ProcessNetwork setUp(Task task, NetworkNamespace namespace) {
    CompletableFuture<Void> answering =
        CompletableFuture.runAsync(() -> helpers.names().attach(namespace, task), Thread::startVirtualThread);
    OutsideLink outside;
    PortStatus ports;
    try {
      join(task, namespace);
      outside = helpers.outside().attach(namespace, task);
      ports = helpers.ports().open(task, outside);
    } finally {
      LoopCalls.until(answering);
    }
    ProcessNetwork network = new ProcessNetwork(
        namespace.path(), helpers.names().resolvConf(task), HostsFile.lines(task, outside), ports);
    add(new OpenTask(task, namespace, outside, Optional.of(network)));
    return network;
  }

  private void join(Task task, NetworkNamespace namespace) {
    int number = 0;
    for (NetworkAttachment attachment : RequiredNetworks.overlays(task)) {
      join(task.getId(), namespace, attachment, link(number++));
    }
  }

  /** Gives a process an interface in one network, unless it has it. */
  void join(String taskId, NetworkNamespace namespace, NetworkAttachment attachment, String link) {
    LocalOverlay overlay = overlays.getOrCreate(attachment.getNetwork());
    overlay.join(port(taskId), namespace, link,
        interfaceSettings(attachment.getNetwork(), attachment.getAddressesList(), link, overlay.mtu()));
  }

  /** An interface in a network, with its addresses and routes. */
  static List<KernelObject> interfaceSettings(Network network, List<String> addresses, String link, int mtu) {
    List<KernelObject> wanted = new ArrayList<>(new Leg(addresses).at(link, mtu));
    NetworkTraits.otherSubnets(network, addresses)
        .forEach(subnet -> wanted.add(new Route(Route.MAIN, subnet, Optional.empty(), link)));
    return wanted;
  }

  /** See {@link NodeNetworks#connectProxy}. */
  Map<String, String> connectProxy(Task task) {
    OpenTask proxy = get(task.getId()).orElseThrow(() -> new IllegalStateException("its network is not open"));
    open.put(task.getId(), new OpenTask(proxy.task(), proxy.namespace(), proxy.outside(), proxy.process(), task));
    return ProxyLegs.update(task, proxy, this);
  }

  /** Returns the name of a process's interface in one of its networks. */
  static String link(int number) {
    return "eth" + number;
  }

  private static String port(String taskId) {
    return KernelNames.port(KernelNames.link(taskId));
  }

  /** Opens the network of a container, whose interfaces may be added later. */
  void open(Task task, ContainerNetwork container) {
    OutsideLink given = new OutsideLink(container.gatewayLink(), container.gatewayAddresses().stream()
        .flatMap(address -> IpAddress.parse(address).stream()).toList(), container.policy());
    Optional<OpenTask> existing = get(task.getId())
        .filter(known -> known.namespace().path().equals(container.namespace())
            && RequiredNetworks.overlayIds(known.task()).equals(RequiredNetworks.overlayIds(task)));
    if (existing.isPresent()) {
      NetworkNamespace same = existing.get().namespace();
      open.put(task.getId(), new OpenTask(task, same, complete(same, task, given), Optional.empty()));
      return;
    }
    closeTask(task.getId());
    NetworkNamespace namespace = kernel.open(container.namespace());
    namespace.setIfSupported(SETTINGS);
    OpenTask opened = new OpenTask(task, namespace, complete(namespace, task, given), Optional.empty());
    add(opened);
    try {
      helpers.names().attach(namespace, task);
    } catch (RuntimeException failure) {
      closeTask(task.getId()); // or the next attempt would take the task for complete
      throw failure;
    }
    // The container's first process starts after this call. When many containers start together, the next common update would be
    // too late.
    virtualIps.writeRules(task.getId());
    reportReady(opened);
  }

  /** Adds an IPv6 address where one is needed. On failure, the container keeps the link that its runtime created. */
  private OutsideLink complete(NetworkNamespace namespace, Task task, OutsideLink known) {
    try {
      return helpers.outside().complete(namespace, task, known);
    } catch (RuntimeException rejection) {
      log.warn("task {} has no IPv6 for published ports and outbound connections: {}", TaskName.of(task), rejection.getMessage());
      return known;
    }
  }

  /** Adds a task. The name service returns virtual IPs for it only once they work, a moment later. */
  private void add(OpenTask opened) {
    String id = opened.task().getId();
    if (opened.task().getIsolated()) {
      opened.namespace().filter(IsolationRules.of(opened.task()).replacing());
    }
    open.put(id, opened);
    virtualIps.add(id, opened.namespace(), RequiredNetworks.overlayIds(opened.task()),
        Stack.of(opened.task().getServiceAnnotations()));
  }

  private void reportReady(OpenTask task) {
    if (task.hasNetworkState(state)) {
      helpers.names().ready(task.task().getId());
    }
  }

  /** Applies the latest state from the managers. Virtual IPs must be up to date. */
  void update(ClusterNetworks latest) {
    state = latest;
    open.values().forEach(this::reportReady);
  }

  /** Repairs the name service and the MTUs of all tasks. */
  void repair() {
    mtus.update(open.values(), overlays);
    open.values().forEach(task -> BestEffort.of("check the DNS of task " + task.task().getId(),
        () -> helpers.names().attach(task.namespace(), task.task())));
  }

  /** Removes everything created for a task, also by an earlier daemon. A container's interfaces disappear with its namespace. */
  void release(String taskId) {
    Optional<Path> disconnected = get(taskId).filter(this::isLastAttachment).map(task -> task.namespace().path());
    closeTask(taskId);
    disconnected.ifPresent(namespace -> ContainerRules.remove(kernel, namespace));
    BestEffort.of("close the ports of task " + taskId, () -> helpers.ports().close(taskId));
    BestEffort.of("remove the outbound link of task " + taskId, () -> helpers.outside().detach(taskId));
    KernelNames.delete(kernel, names.task(taskId));
  }

  /** Whether it is the only cluster network of a manually started container, which may keep running without it. */
  private boolean isLastAttachment(OpenTask released) {
    return released.task().getSpec().hasAttachment() && released.process().isEmpty() && released.task().getNetworksCount() == 1
        && open.values().stream().filter(task -> task.namespace().path().equals(released.namespace().path())).count() == 1;
  }

  private void closeTask(String taskId) {
    OpenTask ended = open.remove(taskId);
    if (ended != null) {
      virtualIps.remove(taskId);
      BestEffort.of("stop the DNS of task " + taskId, () -> helpers.names().detach(taskId));
      ended.namespace().close();
    }
  }

  /** Deletes the networks of unknown tasks. */
  void sweep(Set<String> knownTaskIds) {
    Set<String> known = knownTaskIds.stream().map(names::task).collect(Collectors.toSet());
    kernel.names(names.taskPrefix()).stream().filter(name -> !known.contains(name))
        .forEach(name -> BestEffort.of("delete the namespace " + name, () -> KernelNames.delete(kernel, name)));
  }

  /** Reports that a task that was opened here is now running. */
  void taskRunning() {
    pool.taskRunning();
  }

  /** Drops pre-created namespaces that suit none of the current tasks. */
  void trimPool() {
    pool.keepFor(open.values().stream().filter(task -> task.process().isPresent()).map(OpenTask::task).toList());
  }

  /** Drops all pre-created namespaces. */
  void dropPool() {
    pool.drop();
  }

  /** Closes all namespace handles. The tasks keep running. */
  void close() {
    open.values().forEach(task -> task.namespace().close());
  }

  /** Builds the hosts file of a process with a network of its own: its own addresses and the entries of its service. */
  private static final class HostsFile {

    /** Docker's placeholder for the host's address. */
    private static final String HOST_GATEWAY = "host-gateway";
    private static final List<String> DEFAULT_ENTRIES = List.of(
        "127.0.0.1\tlocalhost",
        "::1\tlocalhost ip6-localhost ip6-loopback",
        "fe00::0\tip6-localnet",
        "ff00::0\tip6-mcastprefix",
        "ff02::1\tip6-allnodes",
        "ff02::2\tip6-allrouters");

    private HostsFile() {}

    /** @param outside the task's connection outside its overlay networks */
    static List<String> lines(Task task, OutsideLink outside) {
      String requested = task.getSpec().getContainer().getHostname();
      String name = requested.isEmpty() ? MachineDescription.hostname() : requested;
      List<String> lines = new ArrayList<>(DEFAULT_ENTRIES);
      for (String entry : task.getSpec().getContainer().getHostsList()) {
        if (!entry.startsWith(HOST_GATEWAY + " ")) {
          lines.add(entry);
        } else {
          // A task in internal networks cannot reach the node.
          outside.nodeAddress().ifPresent(node -> lines.add(node + entry.substring(HOST_GATEWAY.length())));
        }
      }
      RequiredNetworks.overlays(task).forEach(attachment -> attachment.getAddressesList().stream()
          .flatMap(address -> Subnet.parseAddress(address).stream()).forEach(address -> lines.add(address + "\t" + name)));
      if (RequiredNetworks.overlays(task).isEmpty()) {
        outside.addresses().forEach(address -> lines.add(address + "\t" + name));
      }
      return lines;
    }
  }
}
