package io.swarmd.swarmd.check;

import com.sun.security.auth.module.UnixSystem;
import io.swarmd.agent.system.ProgramOutput;
import io.swarmd.agent.system.Sockets;
import io.swarmd.dockerapi.swarm.MachineAddress;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.network.KnownPeer;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.overlay.MachineAddresses;
import io.swarmd.network.proxy.HaproxyDetector;
import io.swarmd.swarmd.executor.Networks;
import io.swarmd.swarmd.flags.InstalledOptions;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.NodeSocket;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code swarmd check}. It changes no settings, and works with or without a running daemon. */
@Command(name = "swarmd check", sortOptions = false, usageHelpAutoWidth = true, description = {
    "Check whether this machine can run as a node, and suggest a fix for each problem.",
    "Run it as root, before or after joining. It changes no settings, and exits with status 1 if any check reports FAIL."})
public final class CheckCommand {

  private static final int DEFAULT_MANAGER_PORT = 2377;
  private static final int MAX_PORT = 65_535;
  private static final int PARALLELISM = 32;

  @Option(names = "--join-addr", paramLabel = "HOST:PORT",
      description = "Address of a manager that this machine will join (default port 2377)")
  String joinAddress = "";

  @Mixin
  InstalledOptions installed = new InstalledOptions();

  @Option(names = "--data-path-port", paramLabel = "PORT",
      description = "The swarm's UDP port for overlay traffic (default ${DEFAULT-VALUE})")
  int dataPathPort = 4789;

  @Option(names = "--format", paramLabel = "FORMAT", description = "text (default), or json for one object per check and line")
  String format = "text";

  @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help and exit")
  boolean help;

  private final List<Finding> findings = new ArrayList<>();

  /** @throws RuntimeException with one line if a check has failed, or the flags are wrong */
  public void run(PrintStream out) {
    if (dataPathPort < 1 || dataPathPort > MAX_PORT) {
      throw new IllegalArgumentException("--data-path-port: " + dataPathPort + " is not from 1 to " + MAX_PORT);
    }
    if (!List.of("text", "json").contains(format)) {
      throw new IllegalArgumentException("--format: must be text or json");
    }
    List<HostAndPort> asked = joinAddress.isBlank() ? List.of() : List.of(withPort(joinAddress.strip()));
    if (new UnixSystem().getUid() != 0) {
      throw new IllegalStateException("only root can check the kernel and the firewall: run 'sudo swarmd check'");
    }
    Options options = installed.read();
    StoredNode node = StoredNode.in(options.stateDirectory);
    List<HostAndPort> managers = !asked.isEmpty() ? asked : managers(options, node);
    List<Port> datagrams = datagramPorts(options);
    boolean hasNetworks = node.exists() && NodeNetworks.hasLeftovers(new LinuxKernel(), node.id());
    Port managing = new Port(ownPort(options, node), true, "being a manager", node.exists() || managers.isEmpty());
    List<Port> ports =
        node.exists() && !node.isManager() ? datagrams : Stream.concat(Stream.of(managing), datagrams.stream()).toList();

    show(out, LocalChecks.engine(options));
    show(out, LocalChecks.kernel(options));
    show(out, new Firewalls(ProgramOutput::of).check(ports));
    if (!hasNetworks && !Sockets.isServed(NodeSocket.in(options.stateDirectory))) {
      show(out, LocalChecks.freePorts(ports));
    }
    if (!options.dataPath().isOff()) {
      show(out, List.of(LocalChecks.haproxy(new HaproxyDetector().detect())));
    }
    if (hasNetworks) {
      Kernel kernel = new LinuxKernel();
      show(out, NetworkChecks.of(options.stateDirectory, new MachineAddresses(kernel.own().read())));
    }
    show(out, List.of(LocalChecks.clock(), LocalChecks.disk(options.stateDirectory)));
    show(out, checkInParallel(managers, manager -> RemoteChecks.manager(manager, datagrams, movedTo(manager, options, node))));
    if (hasNetworks && !datagrams.isEmpty()) {
      List<KnownPeer> peers = KnownPeer.all(new LinuxKernel(), node.id(), Networks.savedState(options.stateDirectory));
      show(out, checkInParallel(peers, peer ->
          List.of(RemoteChecks.peer(peer, peer.tunnelled() ? datagrams.getLast() : datagrams.getFirst()))));
    }
    if (managers.isEmpty() && format.equals("text")) {
      out.println("No other node was checked: name a manager with --join-addr.");
    }
    long failed = findings.stream().filter(finding -> finding.level() == Finding.Level.FAIL).count();
    if (failed > 0) {
      throw new IllegalStateException(failed + (failed == 1 ? " check" : " checks") + " failed");
    }
  }

  private static HostAndPort withPort(String address) {
    if (address.contains("/")) {
      throw new IllegalArgumentException("--join-addr: expected a host or host:port, without a scheme or a path");
    }
    try {
      return HostAndPort.parse(address.matches(".*(]|^[^:]+):[^:]*") ? address
          : (address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address) + ":" + DEFAULT_MANAGER_PORT);
    } catch (RuntimeException malformed) {
      throw new IllegalArgumentException("--join-addr: " + malformed.getMessage(), malformed);
    }
  }

  private static List<KnownManager> knownManagers(Options options) {
    return new ManagerListFile(StateDirectory.managerList(options.stateDirectory)).read();
  }

  private static List<HostAndPort> managers(Options options, StoredNode node) {
    Stream<String> addresses =
        node.exists() ? knownManagers(options).stream().map(KnownManager::address) : Stream.of(options.joinAddress);
    return addresses.filter(address -> !address.isEmpty()).sorted().map(HostAndPort::parse).toList();
  }

  /** This machine's address, if that manager is its own and advertises one that the machine does not have. */
  private static Optional<String> movedTo(HostAndPort manager, Options options, StoredNode node) {
    List<KnownManager> known = node.exists() ? knownManagers(options) : List.of();
    boolean isOwn = known.stream().anyMatch(one -> one.nodeId().equals(node.id()) && one.address().equals(manager.toString()));
    return !isOwn || KnownAddress.isLocal(manager.host()) || ListenAddress.isWildcardOrLoopback(manager) ? Optional.empty()
        : KnownAddress.toAdvertise(node.id(), known).or(MachineAddress::any);
  }

  private static int ownPort(Options options, StoredNode node) {
    int configured = options.engineApi.isEnabled() && !options.isAddressGiven() ? DEFAULT_MANAGER_PORT
        : HostAndPort.parse(options.listenRemoteApi).port();
    return !node.exists() ? configured : knownManagers(options).stream().filter(manager -> manager.nodeId().equals(node.id()))
        .map(manager -> HostAndPort.parse(manager.address()).port()).findFirst().orElse(configured);
  }

  private List<Port> datagramPorts(Options options) {
    Port data = new Port(dataPathPort, false, "overlay traffic");
    return options.dataPath().isOff() ? List.of()
        : options.tunnel.isOff() ? List.of(data) : List.of(data, new Port(options.tunnel.port, false, "encrypted traffic"));
  }

  /** In parallel, because an unresponsive node takes seconds. */
  private static <T> List<Finding> checkInParallel(List<T> targets, Function<T, List<Finding>> check) {
    try (ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM)) {
      return targets.stream().map(target -> CompletableFuture.supplyAsync(() -> check.apply(target), threads)).toList().stream()
          .flatMap(found -> found.join().stream()).toList();
    }
  }

  private void show(PrintStream out, List<Finding> found) {
    findings.addAll(found);
    found.forEach(finding -> out.println(format.equals("json") ? finding.json() : finding.lines()));
  }
}
