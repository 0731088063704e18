package io.swarmd.interop;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.SwarmBuilder;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.model.task.TaskStates;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ten Engines with three managers and faults. After each fault, every slot of the service has exactly one task, whose container
 * runs on the Engine that the managers report and on no other, and every Engine is up. This long test runs with {@code
 * -Dgroups=soak -DexcludedGroups=}.
 */
@Tag("soak")
@Timeout(1800)
class TenEnginesTest {

  private static final Logger log = LoggerFactory.getLogger(TenEnginesTest.class);
  private static final int ENGINES = 10;
  private static final int REPLICAS = 50;
  private static final String SERVICE = "fifty";
  private static final Duration SETTLED = Duration.ofMinutes(4);
  private static final Duration PARTITION = Duration.ofMinutes(2);

  private MachineSwarm engines;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    engines = MachineSwarm.builder().managers(3).executor(TaskExecutor.HOLLOW).managersRunNoTasks()
        .stockWorkers(SwarmBuilder.numbered("engine", ENGINES)).firstManagerOnStockWorker().heartbeat("4s").start();
  }

  @AfterEach
  void stop() throws IOException {
    if (engines != null) {
      engines.close();
    }
  }

  @Test
  void everySlotHasExactlyOneTaskAfterEachFault() {
    timed("created", () -> engines.swarm().create(Services.waiting(SERVICE, REPLICAS).build()));

    Engine killed = engines.engine("engine5");
    timed("an Engine killed and started again", () -> {
      killed.kill();
      killed.start();
    });

    Swarmd leader = engines.leader();
    List<String> before = ids();
    timed("the leader killed", leader::kill);
    assertThat(ids()).as("no Engine was at fault").isEqualTo(before);
    timed("the killed manager started again", leader::start);

    List<Engine> apart = List.of(engines.engine("engine3"), engines.engine("engine7"));
    timed("two Engines without a network for " + PARTITION.toSeconds() + " s", () -> {
      apart.forEach(engine -> engines.lan().unplug(engine.machine()));
      long begun = System.nanoTime();
      await("replaced elsewhere").atMost(SETTLED).ignoreExceptions().untilAsserted(() -> assertThat(engines.swarm()
          .running(SERVICE)).filteredOn(task -> apart.stream().noneMatch(engine -> name(task)
              .equals(engine.machine().name()))).hasSize(REPLICAS));
      log.warn("  the others ran all {} after {} s", REPLICAS, seconds(begun));
      await().pollInterval(Duration.ofSeconds(1)).atMost(PARTITION.plusSeconds(60))
          .until(() -> System.nanoTime() - begun > PARTITION.toNanos());
      apart.forEach(engine -> engines.lan().plug(engine.machine()));
    });

    List<String> settled = ids();
    timed("all managers killed and started again", () -> {
      engines.nodes().forEach(Swarmd::kill);
      engines.nodes().forEach(Swarmd::start);
    });
    assertThat(ids()).as("no Engine was at fault").isEqualTo(settled);
  }

  private List<String> ids() {
    return engines.swarm().running(SERVICE).stream().map(Task::getId).sorted().toList();
  }

  private String name(Task task) {
    return engines.swarm().nodes().stream().filter(node -> node.getId().equals(task.getNodeId()))
        .map(node -> node.getDescription().getHostname()).findFirst().orElse("");
  }

  private void timed(String what, Runnable fault) {
    long begun = System.nanoTime();
    fault.run();
    long after = System.nanoTime();
    await(what).atMost(SETTLED).pollInterval(Duration.ofMillis(500)).ignoreExceptions().untilAsserted(this::whole);
    log.warn("{}: whole again {} s later ({} s in all)", what, seconds(after), seconds(begun));
  }

  private static long seconds(long since) {
    return Duration.ofNanos(System.nanoTime() - since).toSeconds();
  }

  /** Checks that every Engine is up, every slot has one running task, and only the containers of these tasks run. */
  private void whole() {
    Swarm swarm = engines.swarm();
    engines.stockNodes().forEach(engine -> assertThat(swarm.ready(engine.machine().name())).isPresent());
    List<Task> running = swarm.running(SERVICE);
    assertThat(running).hasSize(REPLICAS);
    assertThat(running).extracting(Task::getSlot).doesNotHaveDuplicates();
    assertThat(swarm.tasks(SERVICE)).filteredOn(TaskStates::wanted).hasSize(REPLICAS);
    Map<String, String> names = swarm.nodes().stream()
        .collect(Collectors.toMap(node -> node.getId(), node -> node.getDescription().getHostname()));
    Map<String, List<String>> reported = running.stream().collect(Collectors.groupingBy(
        task -> names.get(task.getNodeId()), TreeMap::new, Collectors.mapping(Task::getId, Collectors.toList())));
    engines.stockNodes().forEach(engine -> assertThat(taskIds(engine)).containsExactlyInAnyOrderElementsOf(
        reported.getOrDefault(engine.machine().name(), List.of())));
  }

  private static List<String> taskIds(Engine engine) {
    return engine.docker("ps", "--filter", "label=com.docker.swarm.service.name=" + SERVICE, "--format",
        "{{.Label \"com.docker.swarm.task.id\"}}").orFail().lines().toList();
  }
}
