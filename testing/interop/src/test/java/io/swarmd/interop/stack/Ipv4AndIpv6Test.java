package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A network with IPv6 between a process on one machine, {@code plain}, and a container on the other, {@code boxed}. */
@Timeout(400)
@Tag("on-change")
class Ipv4AndIpv6Test {

  /** Sends its name to each client, followed by a million bytes. */
  private static final String SERVE = """
      use IO::Socket::IP;
      $SIG{PIPE} = 'IGNORE';
      my $server = IO::Socket::IP->new(LocalHost => '::', LocalPort => 80, V6Only => 0, Listen => 9) or die $@;
      while (my $caller = $server->accept) { print $caller "$ARGV[0]\\n", 'x' x 1_000_000; close $caller }
      """;
  /** Prints the name and the number of bytes after it. */
  private static final String QUERY = """
      use IO::Socket::IP;
      my $socket = IO::Socket::IP->new(PeerHost => $ARGV[0], PeerPort => 80, Timeout => 20) or die $@;
      my $name = <$socket>; chomp $name;
      my $bytes = 0; while (my $more = read($socket, my $part, 65536)) { $bytes += $more }
      print "$name $bytes";
      """;
  /** Sends a packet that must not be fragmented, and waits for its echo. */
  private static final String PING = """
      import errno, socket, sys
      host, size = sys.argv[1], int(sys.argv[2])
      ipv6 = ":" in host
      one = socket.socket(socket.AF_INET6 if ipv6 else socket.AF_INET, socket.SOCK_DGRAM, 58 if ipv6 else 1)
      one.setsockopt(41 if ipv6 else 0, 23 if ipv6 else 10, 2)
      if ipv6: one.setsockopt(41, 62, 1)
      one.settimeout(20)
      one.connect((host, 0))
      try:
          one.send(bytes([128 if ipv6 else 8]) + bytes(size - (40 if ipv6 else 20) - 1))
          print(len(one.recv(9000)) + (40 if ipv6 else 20), end="")
      except OSError as refused:
          print(errno.errorcode.get(refused.errno, refused), end="")
      """;
  /** An external name server that resolves every name to 203.0.113.7. */
  private static final String EXTERNAL_DNS = """
      import socket
      server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      server.bind(("127.0.0.1", 53))
      while True:
          question, client = server.recvfrom(512)
          end = 12
          while question[end]: end += question[end] + 1
          end += 5
          found = question[end - 4:end - 2] == b"\\0\\1"
          server.sendto(question[:2] + b"\\x81\\x80\\0\\1" + (b"\\0\\1" if found else b"\\0\\0") + bytes(4) + question[12:end]
              + (b"\\xc0\\x0c\\0\\1\\0\\1\\0\\0\\0\\5\\0\\4\\xcb\\0\\x71\\7" if found else b""), client)
      """;
  private static final int MTU = 1450;

  private static MachineSwarm machines;
  private static Swarmd box;
  private static Engine engine;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).start();
    Machine machine = machines.client();
    machine.daemon(machines.directory().resolve("world"), List.of("/usr/bin/python3", "-c", EXTERNAL_DNS));
    engine = new Engine(machine, machines.directory().resolve("engine"));
    EngineImage.importInto(engine);
    Swarmd manager = machines.running();
    box = new Swarmd(machine, machines.ipv4(machine), machines.directory().resolve("box"), "--hostname", "box", "--executor",
        "docker", "--engine-addr", engine.address(), "--join-addr", manager.address(), "--join-token",
        manager.docker("swarm", "join-token", "-q", "worker").orFail());
    machines.swarm().awaitReady("box");
    manager.docker("network", "create", "--driver", "overlay", "--ipv6", "--subnet", "fd00:6::/64", "six").orFail();
    serve("plain", "m1", "host");
    serve("boxed", "box", EngineImage.NAME);
    Stream.of("plain", "boxed").forEach(name -> machines.swarm().awaitRunning(name, 1));
  }

  private static void serve(String name, String node, String image) {
    create(name, node, image, "perl", "-e", SERVE, name);
  }

  private static void create(String name, String node, String... more) {
    List<String> line = new ArrayList<>(List.of("service", "create", "--detach", "--no-resolve-image", "--name", name,
        "--network", "six", "--constraint", "node.hostname==" + node, "--restart-condition", "none"));
    line.addAll(List.of(more));
    machines.running().docker(line.toArray(String[]::new)).orFail();
  }

  @AfterAll
  static void stop() throws IOException {
    if (box != null) {
      box.close();
    }
    if (machines != null) {
      machines.close();
    }
  }

  private static Task task(String service) {
    return machines.swarm().running(service).getFirst();
  }

  /** Runs an additional command in the task of a service. */
  private static Output in(String service, String... command) {
    List<String> line = new ArrayList<>(service.equals("boxed")
        ? List.of("docker", "-H", engine.address(), "exec", engine.container("boxed").orElseThrow())
        : List.of("nsenter", "--target", Integer.toString(task(service).getStatus().getContainer().getPid()), "--net",
            "--mount"));
    line.addAll(List.of(command));
    return (service.equals("boxed") ? box : machines.running()).machine().run(line.toArray(String[]::new));
  }

  private static List<String> addresses(String service) {
    return task(service).getNetworks(0).getAddressesList().stream().map(address -> address.replaceAll("/.*", "")).toList();
  }

  private static List<String> virtualAddresses(String service) {
    return List.of(machines.running().docker("service", "inspect", "--format",
        "{{range .Endpoint.VirtualIPs}}{{.Addr}} {{end}}", service).orFail().replaceAll("/[0-9]+", "").split(" "));
  }

  @Test
  @Tag("containers-5")
  void everyoneReachesEveryoneByEachAddressAndByName() {
    assertThat(machines.running().docker("network", "inspect", "--format",
        "{{.EnableIPv6}}{{range .IPAM.Config}} {{.Subnet}} {{.Gateway}}{{end}}", "six").orFail())
        .matches("true 10\\.0\\.1\\.0/24 10\\.0\\.1\\.1 fd00:6::/64 fd00:6::1");
    assertThat(engine.docker("inspect", "-f", "{{with .NetworkSettings.Networks.six}}{{.IPAddress}} {{.GlobalIPv6Address}}"
        + "{{end}}", engine.container("boxed").orElseThrow()).orFail()).isEqualTo(String.join(" ", addresses("boxed")));
    for (String from : List.of("plain", "boxed")) {
      for (String to : List.of("plain", "boxed")) {
        assertThat(virtualAddresses(to)).hasSize(2);
        Stream.of(addresses(to), virtualAddresses(to), List.of(to, "tasks." + to)).flatMap(List::stream).forEach(address ->
            await(from + " to " + address).atMost(Swarm.PATIENCE).untilAsserted(() ->
                assertThat(in(from, "perl", "-e", QUERY, address).text()).isEqualTo(to + " 1000000")));
      }
    }
  }

  @Test
  @Tag("data-plane-1")
  void largestPacketPassesAndLargerIsRejectedImmediately() {
    for (String address : addresses("boxed")) {
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(in("plain", "/usr/bin/python3", "-c", PING, address, "100").text()).isEqualTo("100"));
      assertThat(in("plain", "/usr/bin/python3", "-c", PING, address, "" + MTU).text()).isEqualTo("" + MTU);
      assertThat(in("plain", "/usr/bin/python3", "-c", PING, address, "" + (MTU + 1)).text()).isEqualTo("EMSGSIZE");
      // The kernel answers echoes before the program listens.
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(in("plain", "perl", "-e", QUERY, address).text()).isEqualTo("boxed 1000000"));
    }
  }

  /** Looks up names as the first thing in the container. */
  @Test
  @Tag("containers-9")
  void namesOfEveryKindAreThereFromTheBeginning() {
    create("asker", "box", EngineImage.NAME, "sh", "-c", """
        for question in 'ahostsv4 plain' 'ahostsv6 plain' 'ahostsv4 tasks.plain' 'ahostsv6 tasks.plain' \\
            'hosts %s' 'hosts %s' 'ahostsv4 www.example.org'; do
          set -- $(getent $question)
          echo "$question: $1 $([ "${question%% *}" = hosts ] && echo $2)"
        done
        """.formatted(addresses("plain").toArray()));
    Task plain = task("plain");
    String name = "plain.1." + plain.getId() + ".six";
    List<String> virtual = virtualAddresses("plain");
    List<String> own = addresses("plain");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(machines.running().docker("service", "logs", "--raw",
        "asker").text().lines().map(String::strip)).containsExactly("ahostsv4 plain: " + virtual.get(0),
            "ahostsv6 plain: " + virtual.get(1), "ahostsv4 tasks.plain: " + own.get(0),
            "ahostsv6 tasks.plain: " + own.get(1), "hosts " + own.get(0) + ": " + own.get(0) + " " + name,
            "hosts " + own.get(1) + ": " + own.get(1) + " " + name, "ahostsv4 www.example.org: 203.0.113.7"));
  }
}
