package io.swarmd.interop.stack;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Calls with large, recognizable payloads between the tasks of all nodes, and from the client through a published port: new TCP
 * connections, connections that stay open, and datagrams that fill the MTU. They end with their machines.
 */
final class SteadyCalls {

  static final String PAYLOAD = "confidential-";
  private static final String PORT = "8080";
  private static final String SERVER = """
      import socket, threading
      def datagrams(server):
          while True:
              server.sendto(*server.recvfrom(65535))
      def stream(caller):
          with caller:
              while data := caller.recv(65536):
                  caller.sendall(data)
      udp = socket.socket(type=socket.SOCK_DGRAM)
      udp.bind(("", 80))
      threading.Thread(target=datagrams, args=[udp]).start()
      tcp = socket.create_server(("", 80))
      while True:
          threading.Thread(target=stream, args=[tcp.accept()[0]]).start()
      """;
  /** Arguments: the directory of results, the payload, and a number of tasks, or an address and a published port. */
  private static final String CALLER = """
      import socket, sys, time
      results = open(sys.argv[1] + "/" + socket.gethostname(), "a", buffering=1)
      large = sys.argv[2].encode() * 2000
      def call(connection):
          connection.sendall(large)
          assert connection.makefile("rb").read(len(large)) == large
      def call_anew(target):
          with socket.create_connection(target, 15) as connection:
              call(connection)
      def send_datagram(target):
          with socket.socket(type=socket.SOCK_DGRAM) as udp:
              udp.settimeout(15)
              udp.sendto(large[:1422], target)
              assert udp.recv(2000) == large[:1422]
      def attempt(action, argument):
          try:
              action(argument)
          except Exception as failure:
              print("failed:", time.strftime("%X"), action.__name__, argument, repr(failure), file=results)
      in_network = len(sys.argv) == 4
      targets = [] if in_network else [(sys.argv[3], int(sys.argv[4]))] * 3
      while in_network and len(targets) < int(sys.argv[3]):
          time.sleep(0.1)
          targets = [(address, 80) for address in socket.gethostbyname_ex("tasks.echo")[2]]
      connections = [socket.create_connection(target, 15) for target in targets]
      while True:
          for target, connection in zip(targets, connections):
              attempt(call, connection)
              attempt(call_anew, target)
              if in_network:
                  attempt(send_datagram, target)
          print("round", file=results)
          time.sleep(0.05)
      """;

  private final Path results;
  private final List<String> callers = new ArrayList<>();

  SteadyCalls(MachineSwarm machines) throws IOException {
    results = Files.createDirectory(machines.directory().resolve("calls"));
    Swarmd manager = machines.running();
    int nodes = machines.nodes().size();
    manager.docker("network", "create", "--driver", "overlay", "inner").orFail();
    manager.docker("service", "create", "--detach", "--name", "echo", "--mode", "global", "--network", "inner", "--publish",
        PORT + ":80", "host", "/usr/bin/python3", "-c", SERVER).orFail();
    machines.swarm().awaitRunning("echo", nodes);
    for (Swarmd node : machines.nodes()) {
      await("the server on " + node.machine().name()).atMost(Swarm.PATIENCE).until(() -> node.machine().run("bash", "-c",
          "nsenter --net=$(echo /run/netns/swarmd-*-t-*) ss -Hltn 'sport = 80' | grep -q .").succeeded());
      callers.add(node.machine().name());
    }
    manager.docker("service", "create", "--detach", "--name", "caller", "--mode", "global", "--hostname", "{{.Node.Hostname}}",
        "--network", "inner", "host", "/usr/bin/python3", "-c", CALLER, results.toString(), PAYLOAD, "" + nodes).orFail();
    awaitRounds(1);
    machines.client().daemon(machines.directory().resolve("client.log"),
        List.of("python3", "-c", CALLER, results.toString(), PAYLOAD, machines.ipv4(manager.machine()), PORT));
    callers.add(machines.client().name());
  }

  /** Waits until each caller has called all tasks this many more times. */
  void awaitRounds(int more) throws IOException {
    for (String caller : callers) {
      int enough = lines(caller).size() + more;
      await("calls of " + caller).atMost(Swarm.PATIENCE).until(() -> lines(caller).size() >= enough);
    }
  }

  /** Waits for calls in progress, and checks all. */
  void assertNoneFailed() throws IOException {
    awaitRounds(2);
    for (String caller : callers) {
      assertThat(lines(caller)).as("calls of " + caller).filteredOn(line -> !line.equals("round")).isEmpty();
    }
  }

  private List<String> lines(String caller) throws IOException {
    Path file = results.resolve(caller);
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.UTF_8) : List.of();
  }
}
