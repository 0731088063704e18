package io.swarmd.network.mesh;

import io.swarmd.model.address.Subnet;
import io.swarmd.network.Provider;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.MacAddress;
import io.swarmd.network.kernel.MachineKernel;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.overlay.EngineAddresses;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Machines at a {@link Provider}. Nodes also have the address 10.0.0.N in the ingress network, which is a plain bridge here. */
final class Lan implements AutoCloseable {

  static final String UPLINK = Provider.PUBLIC_LINK;
  private static final int INGRESS_MTU = Provider.PRIVATE_MTU - 50;

  private final Kernel kernel = new LinuxKernel();
  private final String prefix = "mesh-test-" + UUID.randomUUID().toString().substring(0, 8) + "-";
  private final Queue<NetworkNamespace> handles = new ConcurrentLinkedQueue<>();
  private final NetworkNamespace wires = create(prefix + "wires");
  private final Provider provider = new Provider(wires);

  Lan() {
    wires.addBridge("ingress");
    wires.change(List.of(), List.of(up("ingress")));
  }

  private static Link up(String name) {
    return new Link(name, 0, Optional.empty(), Optional.empty());
  }

  /** Creates a machine that is not a node. */
  NetworkNamespace machine(int number) {
    NetworkNamespace machine = create(prefix + "m" + number);
    provider.plugIn(machine, number);
    return machine;
  }

  /** Creates a machine with an interface in the ingress network, and returns the kernel as its daemon sees it. */
  Kernel node(int number) {
    NetworkNamespace machine = machine(number);
    plugIntoIngress(machine, "ingress" + number, Mesh.INGRESS_LINK, number);
    return new MachineKernel(machine, kernel);
  }

  /**
   * Creates a Docker Engine, or a task on one, in the ingress network. Only the given node reaches it. Its packets pass the rules
   * of that node's bridge, as if they came by VXLAN.
   */
  NetworkNamespace engine(int number, int node) {
    NetworkNamespace engine = create(prefix + "e" + number);
    plugIntoIngress(engine, "vx0", "eth0", number);
    engine.change(List.of(), List.of(new LinkAddress("eth0", Samples.address("10.0.0." + number), 24)));
    wires.filter(EngineAddresses.rules(List.of("10.0.0." + node + "/24")));
    return engine;
  }

  private void plugIntoIngress(NetworkNamespace machine, String port, String link, int number) {
    Optional<MacAddress> mac = Optional.of(MacAddress.of(Samples.address("10.0.0." + number)));
    wires.addVeth(port, machine, link, INGRESS_MTU);
    wires.change(List.of(), List.of(new Link(port, 0, Optional.empty(), Optional.of("ingress"))));
    machine.change(List.of(), List.of(new Link(link, 0, mac, Optional.empty())));
  }

  /** Creates the namespace of a task. */
  NetworkNamespace task(String id) {
    return create(prefix + id);
  }

  /** Deletes the namespace of a task. */
  void end(String id) {
    kernel.delete(prefix + id);
  }

  /** Returns a default route through this machine. */
  static Route defaultRoute(String via) {
    return new Route(Route.MAIN, Subnet.parse(via.contains(":") ? "::/0" : "0.0.0.0/0").orElseThrow(),
        Optional.of(Samples.address(via)), UPLINK);
  }

  private NetworkNamespace create(String name) {
    NetworkNamespace namespace = kernel.create(name);
    handles.add(namespace);
    return namespace;
  }

  @Override
  public void close() {
    handles.forEach(NetworkNamespace::close);
    kernel.names(prefix).forEach(kernel::delete);
  }
}
