package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Docker Engines lose the gossip relays that announce tasks on {@code swarmd} nodes to them: a manager, m1, and a worker, m2. */
@Timeout(600)
@Tag("on-change")
class GossipRelayFailoverTest {

  private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> SWARMD_NODES = List.of("m1", "m2");
  private static final Duration LAST_PACKET = Duration.ofSeconds(2);
  private static final Pattern DELETING =
      Pattern.compile("time=\"([^\"]+)\".*peerDbDelete transient condition - Key:(\\S+) (\\S+) cardinality:1");

  private MachineSwarm machines;
  private MixedTasks mixed;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(1).stockWorkers("e1").start();
    mixed = new MixedTasks(machines);
    machines.swarm().create(MixedTasks.serving("web", mixed.network("back", "10.9.0.0/24")).build());
    mixed.awaitEverywhere("web");
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  /** The addresses of the running tasks, one on each node. */
  private Set<String> addresses() {
    return machines.names().stream().map(name -> MixedTasks.address(mixed.task("web", name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The addresses to which a name resolves in the Engine's container, with duplicates. */
  private List<String> resolvedAddresses() {
    return mixed.in("web", "e1", "getent ahostsv4 tasks.web").text().lines().filter(line -> line.contains("STREAM"))
        .map(line -> line.split(" ")[0]).toList();
  }

  /**
   * Calls an address five times a second until a file exists. Returns the number of calls and of those without an answer. The
   * kernel repeats the first packet of a call after one and after two seconds.
   */
  private String keepCalling(String address) {
    return mixed.in("web", "e1", """
        touch /tmp/calling
        exec perl -MIO::Socket::INET -e 'my ($calls, $lost) = (0, 0);
          until (-e "/tmp/enough") {
            $calls++;
            IO::Socket::INET->new(PeerAddr => "%s", PeerPort => 80, Timeout => 3) or $lost++;
            select undef, undef, undef, 0.2;
          }
          print "$calls calls, $lost lost"'
        """.formatted(address)).text();
  }

  /**
   * How long the Engine itself had no route to an address. Both nodes announce the address. When one of them is lost, the
   * Engine deletes its entries from the kernel and then adds the same entries again. In between it has to wait for the kernel:
   * less than a millisecond on an idle machine, much longer while other processes add and remove interfaces. Its log contains
   * both steps.
   */
  private Duration timeWithoutRoute(String address) throws IOException {
    List<String> log = Files.readAllLines(machines.engine("e1").log());
    Duration longest = Duration.ZERO;
    for (int line = 0; line < log.size(); line++) {
      Matcher deleting = DELETING.matcher(log.get(line));
      if (deleting.find() && deleting.group(2).equals(address)) {
        Pattern added = Pattern.compile("time=\"([^\"]+)\".*Neighbor entry added for IP:(?!" + Pattern.quote(address)
            + ",).*, mac:" + deleting.group(3));
        Instant begin = Instant.parse(deleting.group(1));
        Duration took = log.subList(line, log.size()).stream().map(added::matcher).filter(Matcher::find).findFirst()
            .map(found -> Duration.between(begin, Instant.parse(found.group(1))))
            .orElseGet(() -> Duration.between(begin, Instant.now()));
        longest = took.compareTo(longest) > 0 ? took : longest;
      }
    }
    return longest;
  }

  /** Whether both relays have announced the address to the Engine. */
  private boolean isAnnouncedTwice(String address) throws IOException {
    return Files.readAllLines(machines.engine("e1").log()).stream().anyMatch(line ->
        line.contains("peerDbAdd transient condition - Key:" + address + " ") && line.contains("cardinality:2"));
  }

  private void awaitLost(String name) {
    String address = machines.lan().address(machines.machine(name));
    await("the Engine misses " + name).atMost(DETECTION_TIMEOUT).until(() -> Files.readString(machines.engine("e1").log())
        .contains("/" + address + ", left gossip cluster"));
  }

  @Test
  @Tag("gossip-14")
  @Tag("gossip-15")
  void relaysMayFailAndReturn() throws IOException {
    await("all are known").atMost(DETECTION_TIMEOUT).until(() -> new TreeSet<>(resolvedAddresses()).equals(addresses()));
    String address = MixedTasks.address(mixed.task("web", "m1"));
    // A name resolves as soon as one relay has announced it, and before its task listens or has a route back.
    await("both relays announce m1").atMost(DETECTION_TIMEOUT).until(() -> isAnnouncedTwice(address));
    await("the task on m1 answers").atMost(DETECTION_TIMEOUT).until(() -> mixed.replies("web", "e1", "", List.of(address))
        .size() == 1);
    CompletableFuture<String> calling =
        CompletableFuture.supplyAsync(() -> keepCalling(address), Thread::startVirtualThread);
    await("the calls begin").atMost(DETECTION_TIMEOUT).until(() -> mixed.in("web", "e1", "ls /tmp").text().contains("calling"));

    machines.node("m2").kill();
    awaitLost("m2");
    mixed.in("web", "e1", "touch /tmp/enough").orFail();
    String calls = calling.join();
    Duration without = timeWithoutRoute(address);
    assertThat(calls).as("the Engine had no way for %s", without)
        .matches(without.compareTo(LAST_PACKET) < 0 ? "\\d+ calls, 0 lost" : "\\d+ calls, [01] lost");

    machines.node("m1").kill();
    awaitLost("m1");
    await().atMost(DETECTION_TIMEOUT).untilAsserted(() -> assertThat(resolvedAddresses()).as("tasks without a relay").hasSize(1));
    for (String name : SWARMD_NODES) {
      machines.node(name).start();
      machines.swarm().awaitReady(name);
    }
    // After a long outage a node gets a new task with another address.
    await("all are known again").atMost(DETECTION_TIMEOUT).ignoreExceptions()
        .untilAsserted(() -> assertThat(resolvedAddresses()).containsExactlyInAnyOrderElementsOf(addresses()));
  }
}
