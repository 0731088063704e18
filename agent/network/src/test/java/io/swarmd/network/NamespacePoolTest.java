package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.overlay.Families;
import io.swarmd.network.tunnel.NodeTunnel;
import io.swarmd.network.vip.VirtualIps;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which tasks get a pre-created namespace, when it is created, and that unused ones disappear completely. */
class NamespacePoolTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.1").orElseThrow();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeKernel kernel = new FakeKernel();
  private final Recorder recorder = new Recorder();
  private final VirtualIps virtualIps = new VirtualIps(true);
  private Overlays overlays;
  private OpenTasks tasks;

  @BeforeEach
  void start() {
    kernel.own().addBridge("eth0");
    kernel.own().change(List.of(),
        List.of(new Link("eth0", 1500, Optional.empty(), Optional.empty()), new LinkAddress("eth0", ADDRESS, 24)));
    UnderlayWatch underlay = new UnderlayWatch(() -> ADDRESS, kernel.own(), () -> { });
    underlay.refresh();
    NodeTunnel tunnel = new NodeTunnel(
        environment, "nodeid123", kernel, "tunnel", recorder.helpers().tunnel(), () -> underlay.current().mtu(), () -> { });
    overlays = new Overlays(
        kernel, new Families(true), recorder, new TrafficPaths("nodeid123", kernel.own(), underlay, tunnel));
    EventLoop loop = environment.newLoop("networks");
    tasks = new OpenTasks(kernel, new KernelNames("nodeid123"), overlays, virtualIps, recorder.helpers(),
        new NamespacePool(environment, loop, kernel, overlays, virtualIps, recorder.helpers()));
  }

  private static Task task(int host, int... networks) {
    Task.Builder task = Task.newBuilder().setId("task" + host).setServiceId("web");
    for (int number : networks) {
      Network network = Cluster.network(number);
      task.addNetworks(NetworkAttachment.newBuilder().setNetwork(network).addAllAddresses(Cluster.addresses(number, host)));
    }
    return task.build();
  }

  private FakeNamespace open(Task task) {
    return kernel.open(tasks.open(task).namespace());
  }

  private FakeNamespace onlySpare() {
    assertThat(kernel.nameless()).hasSize(1);
    return kernel.nameless().iterator().next();
  }

  private Set<String> portsOf(String network) {
    return kernel.create("swarmd-nodeid12-n-" + network).links().stream().filter(link -> link.bridge().isPresent())
        .map(Link::name).collect(Collectors.toSet());
  }

  @Test
  void nextTaskInSameNetworksUsesPooledNamespace() {
    open(task(5, 7, 8));
    environment.runFor(NamespacePool.IDLE_DELAY);
    FakeNamespace spare = onlySpare();
    assertThat(portsOf("net7")).as("nothing passes to it").containsExactlyInAnyOrder("vx0", "hswtask5");

    FakeNamespace taken = open(task(6, 7, 8));

    assertThat(taken).isSameAs(spare);
    assertThat(taken.read()).contains(new LinkAddress("eth0", IpAddress.parse("10.0.7.6").orElseThrow(), 24),
        new LinkAddress("eth1", IpAddress.parse("10.0.8.6").orElseThrow(), 24));
    assertThat(taken.settings()).containsAllEntriesOf(OpenTasks.SETTINGS);
    assertThat(portsOf("net7")).containsExactlyInAnyOrder("vx0", "hswtask5", "hswtask6");
    assertThat(portsOf("net8")).containsExactlyInAnyOrder("vx0", "hswtask5", "hswtask6");
    assertThat(kernel.nameless()).isEmpty();
    environment.runFor(NamespacePool.IDLE_DELAY);
    assertThat(onlySpare()).isNotSameAs(spare);
  }

  @Test
  void pooledNamespaceHasCurrentVirtualIps() {
    Cluster cluster = new Cluster().node("other", "192.0.2.2", true).with(Cluster.network(7)).service(7, "web", 100);
    virtualIps.update(cluster.task(7, "web", "other", 9, true).state());
    open(task(5, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);
    assertThat(onlySpare().listTable("ip", "swarmd")).contains("10.0.7.9").doesNotContain("10.0.7.21");
    virtualIps.update(cluster.task(7, "web", "other", 21, true).state());

    FakeNamespace taken = open(task(6, 7));
    virtualIps.update(cluster.task(7, "web", "other", 22, true).state());

    assertThat(taken.listTable("ip", "swarmd")).contains("10.0.7.9", "10.0.7.21", "10.0.7.22");
    assertThat(taken.filtered()).as("written once").hasSize(1);
  }

  @Test
  void tasksInOtherNetworksOrWithPortsGetTheirOwn() {
    open(task(5, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);
    FakeNamespace spare = onlySpare();
    Task.Builder published = task(6, 7).toBuilder();
    published.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80));

    assertThat(open(published.build())).isNotSameAs(spare);
    assertThat(open(task(8, 8))).isNotSameAs(spare);

    environment.runFor(NamespacePool.IDLE_DELAY);
    assertThat(kernel.nameless()).as("for those that came last").hasSize(NamespacePool.MAX_KINDS).doesNotContain(spare);
  }

  @Test
  void refillsSoonerOnceLastTaskRuns() {
    open(task(5, 7));
    environment.runFor(NamespacePool.RUNNING_DELAY);
    assertThat(kernel.nameless()).as("while the task starts").isEmpty();
    tasks.taskRunning();
    environment.runFor(NamespacePool.RUNNING_DELAY);
    FakeNamespace spare = onlySpare();
    tasks.taskRunning();
    environment.runFor(NamespacePool.IDLE_DELAY);
    assertThat(onlySpare()).isSameAs(spare);
  }

  @Test
  void doesNotRefillWhileTasksArrive() {
    for (int host = 5; host < 25; host++) {
      open(task(host, 7));
      environment.runFor(NamespacePool.IDLE_DELAY.dividedBy(2));
      assertThat(kernel.nameless()).isEmpty();
    }
    environment.runFor(NamespacePool.IDLE_DELAY);
    onlySpare();
  }

  @Test
  void silentlyReplacesOutdatedNamespace() {
    open(task(5, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);
    FakeNamespace spare = onlySpare();
    spare.change(List.of(new Link("eth0", 0, Optional.empty(), Optional.empty())), List.of());

    FakeNamespace made = open(task(6, 7));

    assertThat(made).isNotSameAs(spare);
    assertThat(portsOf("net7")).containsExactlyInAnyOrder("vx0", "hswtask5", "hswtask6");
    assertThat(kernel.nameless()).isEmpty();
  }

  @Test
  void dropsNamespaceWithLastTaskOfItsKind() {
    open(task(5, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);

    tasks.release("task5");
    tasks.trimPool();

    assertThat(kernel.nameless()).isEmpty();
    overlays.removeUnused();
    assertThat(kernel.all()).isEmpty();
  }

  @Test
  void removesNetworkUsedOnlyByPool() {
    open(task(5, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);
    tasks.release("task5");

    overlays.removeUnused();

    assertThat(kernel.all()).isEmpty();
    open(task(6, 7));
    assertThat(portsOf("net7")).containsExactlyInAnyOrder("vx0", "hswtask6");
  }

  @Test
  void doesNotRefillWithoutTasks() {
    open(task(5, 7));
    tasks.release("task5");
    tasks.trimPool();
    environment.runFor(NamespacePool.IDLE_DELAY);
    assertThat(kernel.nameless()).isEmpty();

    open(task(6, 7));
    environment.runFor(NamespacePool.IDLE_DELAY);
    tasks.dropPool();
    assertThat(kernel.nameless()).isEmpty();
  }
}
