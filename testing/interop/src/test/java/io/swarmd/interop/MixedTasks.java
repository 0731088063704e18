package io.swarmd.interop;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs and calls the same tasks on nodes with {@code swarmd}, as processes, and on stock nodes, as containers. */
final class MixedTasks {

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

  private final MachineSwarm machines;

  MixedTasks(MachineSwarm machines) {
    this.machines = machines;
    machines.stockNodes().forEach(engine -> engine.docker("tag", EngineImage.NAME, IMAGE).orFail());
  }

  /** Creates an overlay network and returns its id. */
  String network(String name, String... subnets) {
    List<String> line = new ArrayList<>(List.of("network", "create", "--name", name, "--driver", "overlay"));
    Stream.of(subnets).forEach(subnet -> line.addAll(List.of("--subnet", subnet)));
    return machines.swarm().swarmctl().shows(line.toArray(String[]::new));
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
    String id = machines.swarm().ready(node).orElseThrow().getId();
    return machines.swarm().running(service).stream().filter(task -> task.getNodeId().equals(id)).findFirst().orElseThrow();
  }

  static String address(Task task) {
    return task.getNetworks(0).getAddresses(0).replaceAll("/.*", "");
  }

  /** Runs a shell line in the task of a service on a node. */
  Output in(String service, String node, String line) {
    return machines.isStock(node)
        ? machines.engine(node).in(machines.engine(node).container(service).orElseThrow(), line)
        : inProcess(node, task(service, node).getId(), List.of("bash", "-c", line));
  }

  /** @param taskId may be empty if the node has only one task */
  private Output inProcess(String node, String taskId, List<String> command) {
    List<String> line = new ArrayList<>(List.of("bash", "-c", IN_PROCESS, taskId));
    line.addAll(command);
    return machines.machine(node).run(line.toArray(String[]::new));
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
    if (machines.isStock(node)) {
      List<String> containers = machines.engine(node).containers(service);
      if (containers.isEmpty()) {
        return Map.of();
      }
      asking.addAll(0, List.of("exec", containers.getFirst()));
      output = machines.engine(node).docker(asking.toArray(String[]::new));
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
    machines.swarm().awaitRunning(service, machines.names().size());
    await(service + " is on each node").atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> machines.names().stream().allMatch(node -> !address(task(service, node)).isEmpty()));
  }
}
