package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.SwarmBuilder;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Docker Engines and {@code swarmd} nodes on one network, with faults. 15 s after the end of each fault, every task must reach
 * every other. Meanwhile the gossip keys are rotated much more often than usual. This long test runs with {@code -Dgroups=soak
 * -DexcludedGroups=}; {@code -Dmixed.each=3} makes it smaller.
 */
@Tag("soak")
@Timeout(2400)
class MixedSoakTest {

  private static final int EACH = Integer.getInteger("mixed.each", 10);
  private static final int MANAGERS = Math.clamp(EACH - 1, 1, 3);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(15);
  /** Longer than Engines and managers need to declare a machine lost. */
  private static final int OUTAGE_SECONDS = 30;
  /** Longer than an outage with its consequences: an Engine that misses two rotations needs a third one or a restart. */
  private static final String KEY_PERIOD = "PT90S";
  /** An Engine logs this when it starts to send with another key. */
  private static final String NEXT_KEY = "msg=\"Primary Key ";

  private MachineSwarm machines;
  private MixedTasks mixed;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(MANAGERS).workers(EACH - MANAGERS).stockWorkers(SwarmBuilder.numbered("e", EACH))
        .program(new BuiltProgram("swarmd").with("-Dswarmd.network-keys.period=" + KEY_PERIOD)).start();
    mixed = new MixedTasks(machines);
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void everyPairIsConnectedSoonAfterEachFault() {
    machines.swarm().create(MixedTasks.serving("web", mixed.network("back", "10.9.0.0/24")).build());
    settled("begun");

    Engine engine = machines.engine("e" + EACH);
    engine.kill();
    engine.start();
    settled("an Engine was killed and started");

    Swarmd worker = machines.node("m" + EACH);
    worker.kill();
    worker.start();
    await("it is back").atMost(Swarm.PATIENCE).until(() -> worker.docker("version").succeeded());
    settled("a worker's swarmd was killed and started");

    for (String name : List.of("e1", "m" + EACH)) {
      machines.lan().unplug(machines.machine(name));
      pause(OUTAGE_SECONDS);
      machines.lan().plug(machines.machine(name));
      settled(name + " was cut off");
    }

    List<Swarmd> managers = IntStream.rangeClosed(1, MANAGERS).mapToObj(number -> machines.node("m" + number)).toList();
    Map<String, String> nodesByAddress = nodesByAddress();
    List<String> others = machines.names().stream().filter(name -> managers.stream()
        .noneMatch(manager -> manager.machine().name().equals(name))).toList();
    managers.forEach(Swarmd::kill);
    pause(OUTAGE_SECONDS);
    checkTraffic("no manager runs", others, nodesByAddress);
    managers.forEach(Swarmd::start);
    settled("all managers were killed and started");

    machines.lan().unplug(engine.machine());
    awaitNextKey();
    machines.lan().plug(engine.machine());
    settled("keys were replaced while an Engine was cut off");
  }

  private void awaitNextKey() {
    long before = keysOfFirst();
    await("managers replace keys").atMost(Swarm.PATIENCE).until(() -> keysOfFirst() > before);
  }

  private long keysOfFirst() {
    try (Stream<String> log = Files.lines(machines.engine("e1").log())) {
      return log.filter(line -> line.contains(NEXT_KEY)).count();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static void pause(int seconds) {
    long until = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    await().atMost(Duration.ofSeconds(2L * seconds)).until(() -> System.nanoTime() > until);
  }

  /** Waits until the managers have replaced all tasks. The time limit for the network starts then. */
  private void settled(String event) {
    machines.names().forEach(name -> machines.swarm().awaitReady(name));
    mixed.awaitEverywhere("web");
    checkTraffic(event, machines.names(), nodesByAddress());
  }

  /** The nodes by the addresses of their tasks. */
  private Map<String, String> nodesByAddress() {
    return machines.names().stream()
        .collect(Collectors.toMap(name -> MixedTasks.address(mixed.task("web", name)), name -> name));
  }

  private void checkTraffic(String event, List<String> names, Map<String, String> nodesByAddress) {
    Duration took = new MixedTraffic(mixed, "web", names, nodesByAddress).await(event, RECOVERY_TIMEOUT.multipliedBy(4));
    assertThat(took).as("how long after '%s' all could talk", event).isLessThanOrEqualTo(RECOVERY_TIMEOUT);
  }
}
