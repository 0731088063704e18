package io.swarmd.agent.pressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.system.KernelLog;
import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.api.Task;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NodeConditions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemoryPressureTest {

  private static final long MIB = 1 << 20;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private Optional<KernelLog.OomKill> kill = Optional.empty();
  private final MemoryPressure memory = new MemoryPressure(environment, _ -> kill);

  private MeasuredTask task(String service, long used, long reserved, long kills) {
    Task.Builder task = Task.newBuilder().setId(service + ".1").setServiceId(service);
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(reserved * MIB);
    return new MeasuredTask(task.build(), "", TaskCounters.newBuilder().setMemoryBytes(used * MIB).setOomKills(kills).build(),
        Optional.of(Instant.MIN));
  }

  private List<NodeCondition> measure(long used, MeasuredTask... tasks) {
    memory.measured(List.of(tasks), HostUsage.newBuilder().setMemoryTotalBytes(1000 * MIB).setMemoryBytes(used * MIB).build());
    return memory.conditions();
  }

  private String culprit() {
    return NodeConditions.culprit(memory.conditions().getFirst()).orElseThrow().getServiceId();
  }

  @Test
  void lowMemoryIsReportedOnceWhileUsageWavers() {
    MeasuredTask db = task("db", 600, 700, 0);
    assertThat(measure(940, db, task("leak", 200, 0, 0))).isEmpty();
    List<NodeCondition> first = measure(960, db, task("leak", 220, 0, 0));
    assertThat(culprit()).isEqualTo("leak");
    assertThat(measure(920, db, task("leak", 180, 0, 0))).isEqualTo(first);
    assertThat(measure(890, db)).isEmpty();
  }

  @Test
  void aSmallTaskIsNotBlamedForOtherPrograms() {
    measure(990, task("web", 20, 0, 0));
    assertThat(culprit()).isEmpty();
  }

  @Test
  void aLeakThatWasNeverMeasuredIsNamedForFiveMinutes() {
    kill = Optional.of(new KernelLog.OomKill(false, 170 * MIB));
    memory.killed(task("leak", 0, 0, 0).task(), List.of(task("db", 260, 300, 0), task("web", 50, 0, 0)));
    environment.runFor(Duration.ofMinutes(4));
    memory.assigned(task("leak", 0, 0, 0).task());
    measure(100);
    assertThat(culprit()).isEqualTo("leak");
    environment.runFor(Duration.ofMinutes(1));
    assertThat(measure(100)).isEmpty();
  }

  @Test
  void onlyNewKillsOfAnAdoptedTaskCount() {
    kill = Optional.of(new KernelLog.OomKill(true, 0));
    assertThat(measure(100, task("web", 9, 0, 7))).isEmpty();
    assertThat(measure(100, task("web", 9, 0, 8)).getFirst().getConsumers(0).getRepeatedKills()).isFalse();
    assertThat(measure(100, task("web", 9, 0, 9)).getFirst().getConsumers(0).getRepeatedKills()).isTrue();
    assertThat(measure(100)).isEmpty();
  }
}
