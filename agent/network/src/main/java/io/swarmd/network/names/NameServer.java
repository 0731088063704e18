package io.swarmd.network.names;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.NameService;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.names.outside.EngineUpstream;
import io.swarmd.network.names.outside.Forwarder;
import io.swarmd.network.names.outside.Origin;
import io.swarmd.network.names.outside.ResolvConf;
import io.swarmd.network.names.outside.Upstream;
import io.swarmd.network.names.outside.Upstreams;
import io.swarmd.network.names.rule.Directory;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.names.standby.Standby;
import io.swarmd.network.rules.RuleTable;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The DNS server for this node's tasks. One thread serves all tasks; further threads exist only for queries that must wait. */
public final class NameServer implements NameService {

  /** How long a stopping daemon waits for the answers to queries that it has forwarded. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration STANDBY_TIMEOUT = Duration.ofSeconds(10);

  /**
   * A task that uses this server.
   *
   * @param quota limits the queries of the task itself
   * @param relayed limits the queries that its Docker Engine forwards, which must not go back to the Engine
   */
  private record Attached(NetworkNamespace namespace, QuerySockets listening, QueryContext context, QueryQuota quota,
      QueryQuota relayed) {}

  private final Environment environment;
  private final ResolvConf machine;
  private final Upstreams servers;
  private final SavedNames savedNames;
  private final ChangeSignal changeSignal = new ChangeSignal();
  private final QueryHandler queryHandler;
  private final Receiver receiver = new Receiver();
  private final Containers containers;
  private final Standby standby;
  private final Map<String, Attached> tasks = new ConcurrentHashMap<>();
  /** Namespaces whose queries are already redirected here, but which have no task yet. */
  private final Map<NetworkNamespace, QuerySockets> prepared = new ConcurrentHashMap<>();
  private final Set<String> ready = ConcurrentHashMap.newKeySet();

  /** @param nodeId the node whose tasks are served */
  public NameServer(Environment environment, String nodeId) {
    this(environment, nodeId, new ResolvConf(Path.of("/etc/resolv.conf"), environment));
  }

  private NameServer(Environment environment, String nodeId, ResolvConf machine) {
    this(environment, machine, machine::servers, SavedNames.of(nodeId));
  }

  /** @param servers the servers for names outside the cluster */
  NameServer(Environment environment, ResolvConf machine, Supplier<List<InetSocketAddress>> servers, SavedNames savedNames) {
    this.environment = environment;
    this.machine = machine;
    this.servers = new Upstreams(environment, Origin.NODE, servers);
    this.savedNames = savedNames;
    this.queryHandler = new QueryHandler(environment, changeSignal);
    this.standby = new Standby(environment, STANDBY_TIMEOUT, savedNames.file, servers, ready::contains, receiver::awaitTurn);
    this.containers = new Containers();
    ClusterNetworks saved = savedNames.load();
    queryHandler.update(saved);
    Thread.startVirtualThread(() -> saved.networks().forEach(queryHandler::warmUp));
  }

  @Override
  public void update(ClusterNetworks state) {
    queryHandler.update(state);
    savedNames.save(state);
  }

  @Override
  public void ready(String taskId) {
    if (ready.add(taskId)) {
      changeSignal.announce();
      standby.changed();
    }
  }

  @Override
  public Optional<NetworkFault> checkServers() {
    servers.retest();
    return servers.fault();
  }

  @Override
  public List<String> resolvConf(Task task) {
    return TaskFile.lines(task.getSpec().getContainer().getDnsConfig(), machine);
  }

  @Override
  public void attach(NetworkNamespace namespace, Task task) {
    tasks.compute(task.getId(), (id, known) -> {
      if (known != null && known.namespace().path().equals(namespace.path())) {
        Interception.repair(namespace, known.listening());
        return known;
      }
      if (known != null) {
        standby.remove(id);
        receiver.close(known.listening().channels());
      }
      return begin(namespace, task);
    });
    changeSignal.announce();
    standby.changed();
  }

  private Attached begin(NetworkNamespace namespace, Task task) {
    QuerySockets listening = prepared.remove(namespace);
    if (listening == null) {
      OptionalInt earlierPort = Interception.formerPort(namespace);
      if (earlierPort.isPresent()) {
        ready.add(task.getId()); // the earlier daemon wrote the rules for virtual IPs
      }
      listening = listen(namespace, earlierPort);
    }
    QueryContext context = QueryContext.of(task);
    Upstream upstream = upstream(context, namespace);
    Attached begun = new Attached(
        namespace, listening, context, new QueryQuota(new EngineUpstream(engine(namespace), upstream)), new QueryQuota(upstream));
    new Responder(queryHandler, client -> source(task.getId(), begun, begun.quota())).open(listening, receiver);
    standby.add(
        new Standby.ServedTask(task, namespace.path(), listening.address(), listening.packets(), listening.connections()));
    return begun;
  }

  /** Redirects a namespace's queries to new sockets. The queries wait there until a responder reads them. */
  private QuerySockets listen(NetworkNamespace namespace, OptionalInt earlierPort) {
    QuerySockets listening = Interception.listen(namespace, earlierPort);
    try {
      Interception.redirect(namespace, listening);
      return listening;
    } catch (RuntimeException refused) {
      receiver.close(listening.channels());
      throw refused;
    }
  }

  @Override
  public void prepare(NetworkNamespace namespace) {
    prepared.put(namespace, listen(namespace, OptionalInt.empty()));
  }

  @Override
  public void abandon(NetworkNamespace namespace) {
    Optional.ofNullable(prepared.remove(namespace)).ifPresent(listening -> receiver.close(listening.channels()));
  }

  /**
   * Returns the upstream for names outside the cluster. Name servers that the task's spec lists are queried from the task's
   * namespace, because they may be tasks themselves. This server's own address in the list is skipped.
   */
  private Upstream upstream(QueryContext context, NetworkNamespace namespace) {
    List<InetSocketAddress> ownServers = ownServers(context);
    return ownServers.isEmpty() ? new Forwarder(environment, servers)
        : new Forwarder(environment, Origin.in(namespace), () -> ownServers);
  }

  static List<InetSocketAddress> ownServers(QueryContext context) {
    return context.servers().stream().filter(server -> !server.equals(Interception.ADDRESS))
        .flatMap(server -> ResolvConf.server(server).stream()).toList();
  }

  private Upstream engine(NetworkNamespace namespace) {
    return Forwarder.toOptional(environment, Origin.in(namespace, Interception.ENGINE_CLIENT), Interception.ENGINE);
  }

  private QuerySource source(String taskId, Attached attached, QueryQuota share) {
    return new QuerySource(attached.context(), ready.contains(taskId), share);
  }

  @Override
  public void detach(String taskId) {
    ready.remove(taskId);
    tasks.computeIfPresent(taskId, (id, attached) -> {
      standby.remove(id);
      receiver.close(attached.listening().channels());
      return null;
    });
  }

  /** Leaves the queries in a namespace to the container runtime again. */
  public static void removeRules(NetworkNamespace namespace) {
    namespace.filter(RuleTable.deleting("ip", Interception.TABLE));
  }

  @Override
  public void attachNetwork(NetworkNamespace overlay, String networkId, Collection<IpAddress> gateways) {
    QueryQuota unknownClientQuota = new QueryQuota(new Forwarder(environment, servers));
    containers.attach(overlay, networkId, gateways, client -> sourceAt(client, networkId, unknownClientQuota));
  }

  private QuerySource sourceAt(InetAddress client, String networkId, QueryQuota unknownClientQuota) {
    Directory directory = queryHandler.directory();
    String taskId = IpAddress.parse(client.getHostAddress())
        .flatMap(address -> directory.taskAt(networkId, address)).orElse("");
    Attached attached = tasks.get(taskId);
    return attached != null ? source(taskId, attached, attached.relayed())
        : new QuerySource(directory.contextOfUnknownTask(taskId, networkId), ready.contains(taskId), unknownClientQuota);
  }

  @Override
  public void detachNetwork(String networkId) {
    containers.detach(networkId);
  }

  /** Keeps the redirect rules: the standby answers until the next daemon does. */
  @Override
  public void close() {
    savedNames.write();
    standby.close();
    tasks.values().forEach(task -> receiver.ignore(task.listening().channels()));
    long deadline = environment.monotonicNanos() + DRAIN_TIMEOUT.toNanos();
    tasks.values().forEach(task -> task.quota().awaitIdle(deadline - environment.monotonicNanos()));
    tasks.clear();
    receiver.close();
  }

  /**
   * Saves the cluster's network state across a restart of the daemon. Tasks keep running meanwhile, and it may take long until a
   * manager sends the state again. The standby server reads the same file.
   */
  static final class SavedNames {

    private static final Logger LOG = LoggerFactory.getLogger(SavedNames.class);

    /** Changes within this time are written together. If the daemon is killed before, managers send them again. */
    private static final Duration WRITE_DELAY = Duration.ofMillis(100);

    /** The delay grows with the size of the file, to limit the CPU time in large networks. */
    private static final Duration DELAY_PER_BYTE = Duration.ofNanos(2_000);

    private final Path file;
    private final AtomicReference<ClusterNetworks> unwritten = new AtomicReference<>();
    private volatile int writtenBytes;

    SavedNames(Path file) {
      this.file = file;
    }

    /** Uses a file in {@code /run}, which disappears when the machine restarts, as do the tasks. */
    static SavedNames of(String nodeId) {
      return new SavedNames(Path.of("/run/swarmd/names", nodeId));
    }

    ClusterNetworks load() {
      try {
        return ClusterNetworks.NOTHING.after(NetworksMessage.parseFrom(Files.readAllBytes(file)));
      } catch (NoSuchFileException first) {
        return ClusterNetworks.NOTHING;
      } catch (IOException damaged) {
        LOG.warn("cluster DNS names are unknown until a manager sends them: {}", damaged.toString());
        return ClusterNetworks.NOTHING;
      }
    }

    /** Writes the state after a delay, or a newer one if there is any by then. */
    void save(ClusterNetworks state) {
      if (unwritten.getAndSet(state) == null) {
        CompletableFuture.delayedExecutor(WRITE_DELAY.toNanos() + DELAY_PER_BYTE.toNanos() * writtenBytes, TimeUnit.NANOSECONDS,
            writing -> Thread.ofVirtual().name("names-memory").start(writing)).execute(this::write);
      }
    }

    /** Writes the pending state now. */
    synchronized void write() {
      ClusterNetworks state = unwritten.getAndSet(null);
      if (state == null) {
        return;
      }
      try {
        Files.createDirectories(file.getParent());
        byte[] bytes = message(state).toByteArray();
        writtenBytes = bytes.length;
        Path draft = Files.write(file.resolveSibling(file.getFileName() + ".new"), bytes);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException failed) {
        LOG.warn("after a restart, cluster DNS names will be unknown until a manager sends them: {}", failed.toString());
      }
    }

    private static NetworksMessage message(ClusterNetworks state) {
      NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true).setVersion(state.version());
      state.nodes().values().forEach(node -> message.addChanges(NetworkChange.newBuilder().setNode(node)));
      state.networks().values().forEach(members -> {
        members.network().ifPresent(network -> message.addChanges(NetworkChange.newBuilder().setNetwork(network)));
        members.services().values().forEach(service -> message.addChanges(NetworkChange.newBuilder().setService(service)));
        members.endpoints().values()
            .forEach(endpoint -> message.addChanges(NetworkChange.newBuilder().setEndpoint(endpoint)));
      });
      return message.build();
    }
  }

  /**
   * Answers queries on the gateway addresses of networks, where a Docker Engine forwards the containers' queries that it cannot
   * answer. Nothing else listens in a network's namespace, so this listens on the wildcard address, which also covers addresses
   * added later.
   */
  private final class Containers {

    private static final int PORT = 53;
    private static final String ANY_IPV4 = "0.0.0.0";
    private static final String ANY = "::";

    private final Map<String, QuerySockets> networks = new ConcurrentHashMap<>();

    void attach(
        NetworkNamespace overlay, String networkId, Collection<IpAddress> gateways, Function<InetAddress, QuerySource> who) {
      InetSocketAddress all = new InetSocketAddress(
          InetAddress.ofLiteral(gateways.stream().allMatch(IpAddress::isIpv4) ? ANY_IPV4 : ANY), PORT);
      networks.compute(networkId, (id, known) -> {
        if (known != null && known.address().equals(all)) {
          return known;
        }
        if (known != null) {
          receiver.close(known.channels());
        }
        QuerySockets listening = QuerySockets.open(overlay, all);
        new Responder(queryHandler, who).open(listening, receiver);
        return listening;
      });
    }

    void detach(String networkId) {
      networks.computeIfPresent(networkId, (id, listening) -> {
        receiver.close(listening.channels());
        return null;
      });
    }
  }

  /** Builds the resolv.conf of a task that runs as a process, from its spec and the machine's own file. */
  static final class TaskFile {

    private static final String DOTS = "ndots:";

    /**
     * Service names are looked up as they are, without a search domain. A query that a crash of the daemon has lost is
     * repeated after a second.
     */
    private static final List<String> OPTIONS = List.of(DOTS + "0", "timeout:1", "attempts:5");

    private TaskFile() {}

    static List<String> lines(DNSConfig dnsConfig, ResolvConf machine) {
      List<String> search = dnsConfig.getSearchCount() > 0 ? dnsConfig.getSearchList() : machine.last("search", "domain");
      Stream<String> requested = dnsConfig.getOptionsCount() > 0 ? dnsConfig.getOptionsList().stream()
          : machine.last("options").stream().filter(option -> !option.startsWith(DOTS));
      List<String> options = new ArrayList<>(requested.toList());
      OPTIONS.stream().filter(ours -> options.stream().noneMatch(given -> name(given).equals(name(ours))))
          .forEach(options::add);
      List<String> lines = new ArrayList<>(List.of("nameserver " + Interception.ADDRESS));
      if (!search.isEmpty() && !search.equals(List.of("."))) { // a single dot means no search domains
        lines.add("search " + String.join(" ", search));
      }
      lines.add("options " + String.join(" ", options));
      return lines;
    }

    private static String name(String option) {
      return option.split(":")[0];
    }
  }
}
