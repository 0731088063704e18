package io.swarmd.interop;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Machines with {@code swarmd}, {@code s1} and so on, the first of which are managers, and machines with Docker Engines, {@code
 * e1} and so on. All run tasks: {@code swarmd} as processes, Engines as containers.
 */
final class MixedSwarm implements AutoCloseable {

  /** An image with the programs of this machine. {@code swarmd} runs it as plain processes. */
  private static final String IMAGE = "host";

  /** Sends the name of its node to each client, in more than one full packet. */
  private static final String SERVE = """
      exec perl -MIO::Socket::INET -e '
        my $server = IO::Socket::INET->new(LocalPort => 80, Listen => 64, ReuseAddr => 1) or die "cannot listen: $!";
        while (my $caller = $server->accept) { print $caller $ENV{PLACE}, " " x 5000; close $caller; }'
      """;

  /** Enters the namespaces of a task, which is found by its network namespace. */
  private static final String IN_PROCESS = """
      place=$(ip netns list | grep -o "swarmd-.*-t-$0[a-z0-9]*" | head -1)
      exec nsenter --target $(ip netns pids $place | head -1) --net --mount -- "$@"
      """;

  private static final String QUERY_ALL = """
      for my $host (@ARGV) {
        my $answer = IO::Socket::INET->new(PeerAddr => $host, PeerPort => 80, Timeout => 2) or next;
        print "$host is ", join("", <$answer>) =~ s/\\s+$//r, " at ", time, "\\n";
      }
      """;

  private static final Pattern REPLY_LINE = Pattern.compile("(\\S+) is (\\S+) at (\\d+)");

  /**
   * The answer from an address.
   *
   * @param name of the node that has it
   * @param at in whole seconds
   */
  record Reply(String name, Instant at) {}

  private final BuiltProgram program;
  private final Folder folder;
  private final Lan lan;
  private final Map<String, Swarmd> nodes = new LinkedHashMap<>();
  private final Map<String, Engine> engines = new LinkedHashMap<>();

  private MixedSwarm(BuiltProgram program, Folder folder) {
    this.program = program;
    this.folder = folder;
    this.lan = new Lan(folder.path());
  }

  static MixedSwarm start(int managers, int nodes, int engines) throws IOException {
    return start(new BuiltProgram("swarmd"), managers, nodes, engines);
  }

  /** @param initOptions additional options of {@code docker swarm init} */
  static MixedSwarm start(BuiltProgram program, int managers, int nodes, int engines, String... initOptions) throws IOException {
    MixedSwarm swarm = new MixedSwarm(program, Folder.create());
    try {
      swarm.startAll(managers, nodes, engines, initOptions);
      return swarm;
    } catch (RuntimeException | Error failure) {
      swarm.close();
      throw failure;
    }
  }

  private void startAll(int managers, int nodeCount, int engineCount, String... initOptions) {
    List<Machine> machines = IntStream.rangeClosed(1, engineCount).mapToObj(number -> lan.machine("e" + number)).toList();
    List<CompletableFuture<Engine>> starting = machines.stream()
        .map(machine -> CompletableFuture.supplyAsync(() -> engine(machine), Thread::startVirtualThread)).toList();
    IntStream.rangeClosed(1, nodeCount).forEach(number -> nodes.put("s" + number, node(lan.machine("s" + number))));
    Swarmd first = nodes.get("s1");
    first.enter("init", initOptions);
    for (int number = 2; number <= nodeCount; number++) {
      nodes.get("s" + number).enter("join", "--token", token(number <= managers ? "manager" : "worker"), first.address());
    }
    starting.stream().map(CompletableFuture::join).forEach(engine -> engines.put(engine.machine().name(), engine));
    engines.values().forEach(engine ->
        Commands.joinedOrJoining(engine.join(token("worker"), lan.address(engine.machine()), first.address())));
    names().forEach(name -> swarm().awaitReady(name));
  }

  private Engine engine(Machine machine) {
    Engine engine = new Engine(machine, folder.path().resolve(machine.name() + "-docker"));
    EngineImage.importInto(engine);
    engine.docker("tag", EngineImage.NAME, IMAGE).orFail();
    return engine;
  }

  private Swarmd node(Machine machine) {
    Path directory = folder.path().resolve(machine.name());
    return new Swarmd(program, machine, lan.address(machine), directory, "--hostname", machine.name(), "--executor", "process",
        "--listen-engine-api", "unix://" + directory.resolve("docker.sock"));
  }

  private String token(String role) {
    return running().docker("swarm", "join-token", "-q", role).orFail();
  }

  /** The names of all nodes. */
  List<String> names() {
    List<String> names = new ArrayList<>(nodes.keySet());
    names.addAll(engines.keySet());
    return names;
  }

  /** The first running manager. */
  Swarmd running() {
    return nodes.values().stream().filter(Swarmd::isAlive).findFirst().orElseThrow();
  }

  Swarm swarm() {
    return running().swarm();
  }

  Lan lan() {
    return lan;
  }

  Swarmd node(String name) {
    return nodes.get(name);
  }

  Engine engine(String name) {
    return engines.get(name);
  }

  Machine machine(String name) {
    return engines.containsKey(name) ? engines.get(name).machine() : nodes.get(name).machine();
  }

  /** Creates an overlay network and returns its id. */
  String network(String name, String... subnets) {
    List<String> line = new ArrayList<>(List.of("network", "create", "--name", name, "--driver", "overlay"));
    Stream.of(subnets).forEach(subnet -> line.addAll(List.of("--subnet", subnet)));
    return swarm().swarmctl().shows(line.toArray(String[]::new));
  }

  /**
   * A service that reports its node on port 80, with one task on each node.
   *
   * @param network its id, or empty
   */
  static ServiceSpec.Builder serving(String name, String network) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getGlobalBuilder();
    spec.getEndpointBuilder().setMode(ResolutionMode.DNSRR);
    spec.getTaskBuilder().getContainerBuilder().setImage(IMAGE).addAllArgs(List.of("sh", "-c", SERVE))
        .addEnv("PLACE={{.Node.Hostname}}");
    if (!network.isEmpty()) {
      spec.getTaskBuilder().addNetworks(NetworkAttachmentConfig.newBuilder().setTarget(network).addAliases(name + "-alias"));
    }
    return spec;
  }

  /** The only task of a service on a node. */
  Task task(String service, String node) {
    String id = swarm().ready(node).orElseThrow().getId();
    return swarm().running(service).stream().filter(task -> task.getNodeId().equals(id)).findFirst().orElseThrow();
  }

  static String address(Task task) {
    return task.getNetworks(0).getAddresses(0).replaceAll("/.*", "");
  }

  /** Runs a shell line in the task of a service on a node. */
  Output in(String service, String node, String line) {
    return engines.containsKey(node) ? engines.get(node).in(engines.get(node).container(service).orElseThrow(), line)
        : inProcess(node, task(service, node).getId(), List.of("bash", "-c", line));
  }

  /** @param taskId may be empty if the node has only one task */
  private Output inProcess(String node, String taskId, List<String> command) {
    List<String> line = new ArrayList<>(List.of("bash", "-c", IN_PROCESS, taskId));
    line.addAll(command);
    return nodes.get(node).machine().run(line.toArray(String[]::new));
  }

  /** Calls a host from a task. Returns the name of the node that answers. */
  String query(String service, String node, String host) {
    return in(service, node, call(host, 80)).text().strip();
  }

  /**
   * Calls each address from a task, and returns the answers. It works without a running manager. Addresses without an answer
   * are left out.
   *
   * @param taskId may be empty if the node has only one task
   */
  Map<String, Reply> replies(String service, String node, String taskId, List<String> addresses) {
    List<String> asking = new ArrayList<>(List.of("perl", "-MIO::Socket::INET", "-e", QUERY_ALL));
    asking.addAll(addresses);
    Output output;
    if (engines.containsKey(node)) {
      List<String> containers = engines.get(node).containers(service);
      if (containers.isEmpty()) {
        return Map.of();
      }
      asking.addAll(0, List.of("exec", containers.getFirst()));
      output = engines.get(node).docker(asking.toArray(String[]::new));
    } else {
      output = inProcess(node, taskId, asking);
    }
    return REPLY_LINE.matcher(output.text()).results().collect(Collectors.toMap(match -> match.group(1),
        match -> new Reply(match.group(2), Instant.ofEpochSecond(Long.parseLong(match.group(3)))), (one, other) -> other));
  }

  static String call(String host, int port) {
    return "exec 3<> /dev/tcp/" + host + "/" + port + " && cat <&3";
  }

  /** Waits until the service runs on all nodes. */
  void awaitEverywhere(String service) {
    swarm().awaitRunning(service, names().size());
    await(service + " is on each node").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> names().stream().allMatch(node -> !address(task(service, node)).isEmpty()));
  }

  @Override
  public void close() throws IOException {
    nodes.values().forEach(Swarmd::close);
    lan.close();
    folder.close();
  }
}
