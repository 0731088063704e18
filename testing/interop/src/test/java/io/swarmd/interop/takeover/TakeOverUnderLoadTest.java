package io.swarmd.interop.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Load;
import io.swarmd.interop.stack.Load.Request;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a swarm of three managers and two workers step by step while it serves a page. Each request goes to a task on the
 * requested machine, and from there by name to a task of another service. No request fails.
 */
@Tag("soak")
@Timeout(1500)
class TakeOverUnderLoadTest {

  private static final Logger log = LoggerFactory.getLogger(TakeOverUnderLoadTest.class);
  private static final int PER_SECOND = 10;
  private static final String[] MACHINES = {"m1", "m2", "m3", "w1", "w2"};
  /** An HTTP server that returns the answer of a task of the service {@code back}. */
  private static final String PAGE = """
      use IO::Socket::INET;
      $SIG{TERM} = sub { exit 0 };
      my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 64, ReuseAddr => 1) or die "cannot listen: $!";
      while (my $caller = $server->accept) {
        while (<$caller>) { last if /^\\s*$/ }
        my $back = IO::Socket::INET->new(PeerAddr => "back", PeerPort => 80, Timeout => 10);
        my $text = $back ? <$back> : "no back: $@";
        my $status = $back ? "200 OK" : "502 Bad Gateway";
        print $caller "HTTP/1.0 $status\\r\\nContent-Length: " . length($text) . "\\r\\n\\r\\n$text";
        close $caller;
      }
      """;

  @Test
  void noRequestFails() throws IOException {
    Machine.needPrograms();
    try (MoveFromDocker swarm = new MoveFromDocker(MachineSwarm.builder()
        .stockManagers("m1", "m2", "m3").stockWorkers("w1", "w2"))) {
      deploy(swarm.engine("m1"));
      await("all run").atMost(Swarm.PATIENCE).until(() -> Stream.of(MACHINES)
          .flatMap(name -> Stream.of("page", "back").flatMap(service -> swarm.engine(name).containers(service).stream()))
          .count() == MACHINES.length + 3);
      Set<String> before = swarm.containers(MACHINES);
      List<String> hosts = Stream.of(MACHINES).map(swarm::address).toList();
      try (Load load = new Load(swarm.machines().client(), swarm.machines().directory(), PER_SECOND, hosts)) {
        await("the page is there").atMost(Swarm.PATIENCE).until(() -> load.ended().stream().filter(request -> !request.failed())
            .map(Request::host).distinct().count() == hosts.size());
        int warm = load.ended().size();
        move(swarm, load);
        List<Request> asked = load.end();
        List<Request> counted = asked.subList(warm, asked.size());
        Map<String, Long> outcomes = counted.stream()
            .collect(Collectors.groupingBy(Request::outcome, Collectors.counting()));
        log.warn("{} requests while the swarm was moved: {}; the slowest took {} ms", counted.size(), outcomes,
            counted.stream().mapToLong(Request::millis).max().orElse(0));
        assertThat(swarm.containers(MACHINES)).containsAll(before);
        assertThat(counted).filteredOn(Request::failed).isEmpty();
      }
    }
  }

  private static void deploy(Engine manager) {
    manager.docker("network", "create", "--driver", "overlay", "inside").orFail();
    String[] create = {"service", "create", "-d", "--no-resolve-image", "--network", "inside", "--endpoint-mode", "dnsrr",
        "--name"};
    manager.docker(line(create, "back", "--replicas", "3", EngineImage.NAME, "serve", "80")).orFail();
    manager.docker(line(create, "page", "--mode", "global", "--publish", "mode=host,target=8080,published=8080",
        EngineImage.NAME, "perl", "-e", PAGE)).orFail();
  }

  private static String[] line(String[] begin, String... more) {
    return Stream.of(begin, more).flatMap(Stream::of).toArray(String[]::new);
  }

  private static void move(MoveFromDocker swarm, Load load) {
    Engine last = swarm.machines().anotherEngine(MoveFromDocker.LAST);
    swarm.joinAsLast(last, swarm.address(MoveFromDocker.LAST));
    load.listen();
    swarm.demote(last, "m3", "m2", "m1");
    load.listen();
    last.stop();
    load.listen();
    Swarmd taking = swarm.takeOver(last, "swarmd");
    Stream.of(MACHINES).forEach(taking.swarm()::awaitReady);
    taking.docker("service", "scale", "-d", "back=5").orFail();
    taking.swarm().awaitRunning("back", 5);
    load.listen();
  }
}
