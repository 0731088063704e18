package io.swarmd.network.mesh;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.OutsideLinks;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.NamespaceGone;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.overlay.Families;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The bridge that connects processes with their own network to the node and the outside world. An address is in use as long as an
 * interface named after it exists, and that ends with the task's namespace. So addresses need no other record and survive a
 * restart of the daemon.
 */
public final class GatewayBridge implements OutsideLinks {

  static final String LINK = "swarmd-gw";
  public static final String INSIDE = "out0";
  private static final String PORT_PREFIX = "swarmd-g";
  /** A fixed address, because tasks cache it. Without one, the bridge's MAC address would change as tasks come and go. */
  private static final MacAddress MAC = MacAddress.parse("02:73:77:64:67:77");
  private static final int MTU = 1500;
  private static final int FIRST_TASK = 2;
  private static final int NUMBERS = 65_534;

  private final Kernel kernel;
  private final ContainerGateway containers;
  private final Object lock = new Object();
  /** The subnets of the bridge; empty before its first use. */
  private List<Subnet> subnets = List.of();

  public GatewayBridge(Kernel kernel) {
    this.kernel = kernel;
    this.containers = new ContainerGateway(kernel);
  }

  @Override
  public OutsideLink attach(NetworkNamespace namespace, Task task) {
    if (isInternalOnly(task)) {
      return OutsideLink.NONE;
    }
    synchronized (lock) {
      List<IpAddress> there = addresses(namespace);
      if (!there.isEmpty() && !namespace.leadsTo(kernel.own())) {
        // The interface leads to a network namespace that this machine had before.
        disconnect(namespace);
        there = List.of();
      }
      return new OutsideLink(LINK, there.isEmpty() ? connect(namespace) : there);
    }
  }

  @Override
  public OutsideLink complete(NetworkNamespace namespace, Task task, OutsideLink link) {
    if (task.getSpec().hasAttachment() && link.gateway().isEmpty() && isInternalOnly(task)) {
      // A running container may have left its other networks.
      disconnect(namespace);
    }
    if (!ContainerGateway.isNeededBy(task, link) || !Families.ofThisMachine().ipv6()) {
      return link;
    }
    synchronized (lock) {
      List<IpAddress> all = new ArrayList<>(link.addresses());
      all.add(addresses(namespace).stream().findFirst().orElseGet(() -> containers.connect(namespace, task)));
      return new OutsideLink(link.gateway(), all, link.policy());
    }
  }

  /** Removes the interface of a task, if it has one. */
  public static void disconnect(NetworkNamespace task) {
    task.change(List.of(new Link(INSIDE, 0, Optional.empty(), Optional.empty())), List.of());
  }

  /** Returns whether all networks of the task are internal and it publishes no ports. */
  private static boolean isInternalOnly(Task task) {
    return task.getNetworksCount() > 0
        && task.getNetworksList().stream().map(NetworkAttachment::getNetwork).allMatch(net -> net.getSpec().getInternal())
        && task.getEndpoint().getPortsCount() == 0;
  }

  private static List<IpAddress> addresses(NetworkNamespace namespace) {
    if (namespace.links().stream().noneMatch(link -> link.name().equals(INSIDE))) {
      return List.of();
    }
    return namespace.read().stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast)
        .filter(address -> address.link().equals(INSIDE)).map(LinkAddress::address)
        .filter(address -> address.isIpv4() || GatewaySubnet.IPV6.contains(address))
        .sorted((one, other) -> Boolean.compare(other.isIpv4(), one.isIpv4())).toList();
  }

  private List<IpAddress> connect(NetworkNamespace namespace) {
    NetworkNamespace node = kernel.own();
    Set<Link> links = node.links();
    if (subnets.isEmpty() || !isUp(links)) {
      updateBridge(node);
    }
    int number = attachPort(node, links, namespace, PORT_PREFIX);
    namespace.change(List.of(), inside(number));
    List<IpAddress> addresses = subnets.stream().map(subnet -> GatewaySubnet.address(subnet, number)).toList();
    removeNeighbours(node, addresses);
    return addresses;
  }

  /** A new interface has another MAC address than the node may have cached for its addresses. */
  static void removeNeighbours(NetworkNamespace node, List<IpAddress> addresses) {
    node.change(addresses.stream().map(address -> new Neighbour(LINK, address, MAC)).toList(), List.of());
  }

  /** Returns the interface, addresses and routes of the process with this number. */
  private List<KernelObject> inside(int number) {
    List<KernelObject> inside = new ArrayList<>();
    inside.add(new Link(INSIDE, 0, Optional.empty(), Optional.empty()));
    for (Subnet subnet : subnets) {
      inside.add(new LinkAddress(INSIDE, GatewaySubnet.address(subnet, number), subnet.prefixLength()));
    }
    for (Subnet subnet : subnets) {
      inside.add(new Route(Route.MAIN, Subnet.parse(subnet.isIpv4() ? "0.0.0.0/0" : "::/0").orElseThrow(),
          Optional.of(GatewaySubnet.address(subnet, 1)), INSIDE));
    }
    return inside;
  }

  /** Reads the node's whole network state, which takes longer with more tasks. So this must not run for each task. */
  private void updateBridge(NetworkNamespace node) {
    Set<KernelObject> present = node.read();
    subnets = List.of(GatewaySubnet.choose(present), GatewaySubnet.IPV6);
    if (!isUp(present) || !present.containsAll(bridge(subnets))) {
      bringUp(node, subnets);
    }
  }

  /**
   * The interface on the bridge that leads to a task.
   *
   * @param address the task's first address on the bridge
   */
  private record Port(Connected task, IpAddress address) {

    static Optional<Port> of(Connected task) {
      return task.link().addresses().stream()
          .filter(address -> task.link().gateway().equals(LINK) || GatewaySubnet.CONTAINERS.contains(address)).findFirst()
          .map(address -> new Port(task, address));
    }

    boolean isOfProcess() {
      return task.link().gateway().equals(LINK);
    }

    int number() {
      return (int) (address.isIpv4() ? address.ipv4Bits() : address.low()) & 0xffff;
    }

    String name() {
      return (isOfProcess() ? PORT_PREFIX : ContainerGateway.PORT_PREFIX) + Integer.toHexString(number());
    }
  }

  private static List<Port> ports(Collection<Connected> tasks) {
    return tasks.stream().flatMap(task -> Port.of(task).stream()).toList();
  }

  @Override
  public boolean isNeeded(String link, Collection<Connected> tasks) {
    return link.equals(LINK) || ports(tasks).stream().anyMatch(port -> port.name().equals(link));
  }

  @Override
  public List<String> repair(Collection<Connected> tasks) {
    List<Port> ports = ports(tasks);
    synchronized (lock) {
      // The tasks may be those of an earlier daemon, and the bridge must get the subnet that they have.
      ports.stream().filter(port -> subnets.isEmpty() && port.address().isIpv4()).findFirst().ifPresent(port ->
          subnets = List.of(Subnet.parse(port.address() + "/16").orElseThrow(), GatewaySubnet.IPV6));
      if (subnets.isEmpty() && ports.isEmpty()) {
        return List.of();
      }
      List<String> restored = new ArrayList<>();
      if (ports.stream().anyMatch(port -> !port.isOfProcess()) && containers.isolate()) {
        restored.add("the rules that isolate containers");
      }
      Set<KernelObject> present = kernel.own().read();
      if (restoreBridge(present)) {
        restored.add("the bridge " + LINK);
      }
      Set<String> plugged = present.stream().filter(Link.class::isInstance).map(Link.class::cast)
          .filter(link -> link.bridge().equals(Optional.of(LINK))).map(Link::name).collect(Collectors.toSet());
      ports.stream().filter(port -> !plugged.contains(port.name()) && restorePort(port))
          .forEach(port -> restored.add("the interface " + port.name()));
      return restored;
    }
  }

  private boolean restoreBridge(Set<KernelObject> present) {
    NetworkNamespace node = kernel.own();
    List<Subnet> all = subnets.isEmpty() ? List.of(GatewaySubnet.IPV6) : subnets;
    List<LinkAddress> wanted = bridge(all).stream()
        .filter(address -> address.address().isIpv4() || Families.ofThisMachine().ipv6()).toList();
    if (!isUp(present) || !present.containsAll(wanted)) {
      bringUp(node, all);
      return true;
    }
    return !wanted.stream().filter(node::restoreRoute).toList().isEmpty();
  }

  /** Returns false if the task's namespace is gone, as it is shortly before a container's end is known. */
  private boolean restorePort(Port port) {
    NetworkNamespace node = kernel.own();
    NetworkNamespace task = port.task().namespace();
    try {
      attachPort(node, task, port.name());
      if (port.isOfProcess()) {
        task.change(List.of(), inside(port.number()));
      } else {
        ContainerGateway.configure(task, port.address());
      }
      removeNeighbours(node, port.task().link().addresses());
      return true;
    } catch (NamespaceGone ended) {
      return false;
    }
  }

  /**
   * Connects a task to the bridge through a new interface, whose name has the lowest free number. Returns the number.
   *
   * @param links the interfaces of the node
   */
  static int attachPort(NetworkNamespace node, Set<Link> links, NetworkNamespace task, String prefix) {
    int number = free(links, prefix);
    attachPort(node, task, prefix + Integer.toHexString(number));
    return number;
  }

  private static void attachPort(NetworkNamespace node, NetworkNamespace task, String port) {
    node.addVeth(port, task, INSIDE, MTU);
    node.change(List.of(), List.of(new Link(port, 0, Optional.empty(), Optional.of(LINK))));
    node.enableHairpin(port);
  }

  static void bringUp(NetworkNamespace node, List<Subnet> subnets) {
    node.addBridge(LINK);
    List<KernelObject> bridge = new ArrayList<>(List.of(new Link(LINK, 0, Optional.of(MAC), Optional.empty())));
    bridge.addAll(bridge(subnets));
    node.change(List.of(), bridge);
  }

  private static boolean isUp(Set<? extends KernelObject> present) {
    return present.stream().anyMatch(object -> object instanceof Link link && link.name().equals(LINK)
        && link.mac().equals(Optional.of(MAC)));
  }

  /** Returns the addresses of the bridge. */
  private static List<LinkAddress> bridge(List<Subnet> subnets) {
    return subnets.stream().map(subnet ->
        new LinkAddress(LINK, GatewaySubnet.address(subnet, 1), subnet.prefixLength())).toList();
  }

  private static int free(Set<Link> present, String prefix) {
    Set<String> taken = present.stream().map(Link::name).collect(Collectors.toSet());
    return IntStream.range(FIRST_TASK, NUMBERS).filter(number -> !taken.contains(prefix + Integer.toHexString(number)))
        .findFirst().orElseThrow(() -> new IllegalStateException("this node has no address left for another task"));
  }

  @Override
  public void erase() {
    synchronized (lock) {
      subnets = List.of();
    }
    kernel.own().change(List.of(new Link(LINK, 0, Optional.empty(), Optional.empty())), List.of());
    containers.erase();
  }

  /** Does nothing: the address is free as soon as the task's namespace and its interface are gone. */
  @Override
  public void detach(String taskId) {}
}
