package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

  private MixedSwarm mixed;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    mixed = MixedSwarm.start(new BuiltProgram("swarmd").with("-Dswarmd.network-keys.period=" + KEY_PERIOD),
        MANAGERS, EACH, EACH);
  }

  @AfterEach
  void stop() throws IOException {
    if (mixed != null) {
      mixed.close();
    }
  }

  @Test
  void everyPairIsConnectedSoonAfterEachFault() {
    mixed.swarm().create(MixedSwarm.serving("web", mixed.network("back", "10.9.0.0/24")).build());
    settled("begun");

    Engine engine = mixed.engine("e" + EACH);
    engine.kill();
    engine.start();
    settled("an Engine was killed and started");

    Swarmd worker = mixed.node("s" + EACH);
    worker.kill();
    worker.start();
    await("it is back").atMost(Swarm.PATIENCE).until(() -> worker.docker("version").succeeded());
    settled("a worker's swarmd was killed and started");

    for (String name : List.of("e1", "s" + EACH)) {
      mixed.lan().unplug(mixed.machine(name));
      pause(OUTAGE_SECONDS);
      mixed.lan().plug(mixed.machine(name));
      settled(name + " was cut off");
    }

    List<Swarmd> managers = IntStream.rangeClosed(1, MANAGERS).mapToObj(number -> mixed.node("s" + number)).toList();
    Map<String, String> nodesByAddress = nodesByAddress();
    List<String> others = mixed.names().stream().filter(name -> managers.stream()
        .noneMatch(manager -> manager.machine().name().equals(name))).toList();
    managers.forEach(Swarmd::kill);
    pause(OUTAGE_SECONDS);
    checkTraffic("no manager runs", others, nodesByAddress);
    managers.forEach(Swarmd::start);
    settled("all managers were killed and started");

    mixed.lan().unplug(engine.machine());
    awaitNextKey();
    mixed.lan().plug(engine.machine());
    settled("keys were replaced while an Engine was cut off");
  }

  private void awaitNextKey() {
    long before = keysOfFirst();
    await("managers replace keys").atMost(Swarm.PATIENCE).until(() -> keysOfFirst() > before);
  }

  private long keysOfFirst() {
    try (Stream<String> log = Files.lines(mixed.engine("e1").log())) {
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
    mixed.names().forEach(name -> mixed.swarm().awaitReady(name));
    mixed.awaitEverywhere("web");
    checkTraffic(event, mixed.names(), nodesByAddress());
  }

  /** The nodes by the addresses of their tasks. */
  private Map<String, String> nodesByAddress() {
    return mixed.names().stream()
        .collect(Collectors.toMap(name -> MixedSwarm.address(mixed.task("web", name)), name -> name));
  }

  private void checkTraffic(String event, List<String> names, Map<String, String> nodesByAddress) {
    Duration took = new MixedTraffic(mixed, "web", names, nodesByAddress).await(event, RECOVERY_TIMEOUT.multipliedBy(4));
    assertThat(took).as("how long after '%s' all could talk", event).isLessThanOrEqualTo(RECOVERY_TIMEOUT);
  }
}
