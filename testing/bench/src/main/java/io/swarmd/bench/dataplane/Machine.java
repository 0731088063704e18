package io.swarmd.bench.dataplane;

import io.swarmd.api.Node;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.bench.cluster.BenchFailure;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.LocalTask;
import io.swarmd.network.NetworkServices;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.PublishedPorts;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelCapabilities;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.mesh.GatewayBridge;
import io.swarmd.network.mesh.Mesh;
import io.swarmd.network.names.NameServer;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.tunnel.TunnelSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** A network namespace that acts as a machine and runs the real network code. */
final class Machine implements AutoCloseable {

  private static final int MTU = 1500;
  private static final String WIRE = "wire";

  private final int number;
  private final Kernel kernel;
  private final TunnelSettings tunnel;
  private final List<Task> tasks = new ArrayList<>();
  private WatchedPorts ports;
  private NodeNetworks networks;
  private long version;

  private Machine(int number, Kernel kernel, TunnelSettings tunnel) {
    this.number = number;
    this.kernel = kernel;
    this.tunnel = tunnel;
    begin();
  }

  static String id(int number) {
    return "m" + number;
  }

  static String address(int number) {
    return "192.168.100." + number;
  }

  /** Connects a machine to the common link and starts its networking. */
  static Machine start(int number, Kernel kernel) {
    return start(number, kernel, TunnelSettings.none("nothing here is encrypted"));
  }

  static Machine start(int number, Kernel kernel, TunnelSettings tunnel) {
    NetworkNamespace wire = kernel.create(WIRE);
    wire.addBridge("lan");
    NetworkNamespace machine = kernel.create("machine-" + number);
    wire.addVeth("port" + number, machine, "eth0", MTU);
    wire.change(List.of(), List.of(up("lan", Optional.empty()), up("port" + number, Optional.of("lan"))));
    machine.change(List.of(), List.of(up("eth0", Optional.empty()),
        new LinkAddress("eth0", IpAddress.parse(address(number)).orElseThrow(), 24)));
    wire.close();
    return new Machine(number, new MachineKernel(machine, kernel), tunnel);
  }

  private static Link up(String name, Optional<String> bridge) {
    return new Link(name, 0, Optional.empty(), bridge);
  }

  private void begin() {
    RealEnvironment environment = new RealEnvironment();
    ports = new WatchedPorts(new Mesh(kernel));
    networks = new NodeNetworks(environment, id(number), () -> IpAddress.parse(address(number)).orElseThrow(), kernel,
        new NetworkServices(new NameServer(environment, id(number)), ports, new GatewayBridge(kernel), Optional.empty(), tunnel));
  }

  NodeNetworks networks() {
    return networks;
  }

  /** Connects a task to its networks. The caller closes the namespace. */
  NetworkNamespace open(Task task) {
    tasks.add(task);
    return kernel.open(networks.open(task).namespace());
  }

  /** Disconnects all tasks that were connected here. */
  void release() {
    tasks.parallelStream().map(Task::getId).forEach(networks::release);
    tasks.clear();
  }

  /** The version for the next message. */
  long nextVersion() {
    return ++version;
  }

  /** Sends network state to the machine. Returns when the kernel is updated and all earlier state is written. */
  void apply(NetworksMessage message) throws InterruptedException {
    networks.update(message);
    ports.await(message.getVersion());
  }

  /** Restarts the daemon's networking, which finds its tasks running. */
  void restart() {
    networks.close();
    begin();
    tasks.forEach(networks::open);
  }

  @Override
  public void close() {
    networks.close();
  }

  /** The published ports of the node. Their rules are written last, which shows when a message has been applied completely. */
  private static final class WatchedPorts implements PublishedPorts {

    private static final int TIMEOUT_SECONDS = 60;

    private final PublishedPorts ports;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition written = lock.newCondition();
    private long version;

    WatchedPorts(PublishedPorts ports) {
      this.ports = ports;
    }

    @Override
    public void apply(ClusterNetworks applied, Node node, Collection<LocalTask> tasks) {
      ports.apply(applied, node, tasks);
      lock.lock();
      try {
        version = applied.version();
        written.signalAll();
      } finally {
        lock.unlock();
      }
    }

    /** Waits until the kernel has the state of this version. */
    void await(long wanted) throws InterruptedException {
      lock.lock();
      try {
        for (long left = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS); version < wanted;) {
          left = written.awaitNanos(left);
          if (left <= 0) {
            throw new BenchFailure("the kernel lacks networks that managers announced, after " + TIMEOUT_SECONDS + " s");
          }
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public PortStatus open(Task task, OutsideLink outside) {
      return ports.open(task, outside);
    }

    @Override
    public void close(String taskId) {
      ports.close(taskId);
    }

    @Override
    public void erase() {
      ports.erase();
    }

    @Override
    public void close() {
      ports.close();
    }
  }

  /** The kernel as seen from one machine. */
  private record MachineKernel(NetworkNamespace own, Kernel kernel) implements Kernel {

    @Override
    public KernelCapabilities capabilities() {
      return kernel.capabilities();
    }

    @Override
    public NetworkNamespace create(String name, Map<String, String> settings) {
      return kernel.create(name, settings);
    }

    @Override
    public NetworkNamespace createAnonymous(Map<String, String> settings) {
      return kernel.createAnonymous(settings);
    }

    @Override
    public void name(NetworkNamespace nameless, String name) {
      kernel.name(nameless, name);
    }

    @Override
    public NetworkNamespace open(Path file) {
      return kernel.open(file);
    }

    @Override
    public Set<String> names(String prefix) {
      return kernel.names(prefix);
    }

    @Override
    public void delete(String name) {
      kernel.delete(name);
    }
  }
}
