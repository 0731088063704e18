package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.memory;
import static io.swarmd.scheduler.Samples.moved;
import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.service;
import static io.swarmd.scheduler.Samples.spread;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tasks get the room when there is too little, and which nodes are used last. */
class ScarceRoomTest {

  private final LoopOnState cluster = new LoopOnState(new Scheduler()).start()
      .put(Table.SERVICE, service("a", 1), service("b", 1), service("job", 1));

  private static Task job(String id) {
    return pending(id, "job", memory(100)).toBuilder().setJobIteration(Version.getDefaultInstance()).build();
  }

  private List<String> placed() {
    return cluster.state().all(Table.TASK).stream().filter(task -> task.getStatus().getState() == TaskState.ASSIGNED)
        .map(Task::getServiceId).sorted().toList();
  }

  private void replace(String completed, String next) {
    cluster.put(Table.TASK, moved(cluster.get(Table.TASK, completed), TaskState.COMPLETE), job(next)).settle();
  }

  @ParameterizedTest
  @CsvSource({"200, a b", "400, a a b b", "500, a a b b job"})
  void eachServiceGetsAReplicaFirstAndJobsComeLast(long room, String expected) {
    cluster.put(Table.TASK, job("j1")).settle();
    Stream.of("a1", "a2", "b1", "b2").forEach(id -> cluster.put(Table.TASK, pending(id, id.substring(0, 1), memory(100))));
    cluster.settle().put(Table.NODE, node("n1", 1, room)).settle();
    assertThat(String.join(" ", placed())).isEqualTo(expected);
  }

  @Test
  void smallTasksOfAJobDoNotStarveALargerService() {
    cluster.put(Table.NODE, node("n1", 1, 300)).put(Table.TASK, job("j1"), job("j2"), job("j3")).settle();
    cluster.put(Table.TASK, pending("db", "a", memory(200))).settle();
    replace("j1", "j4");
    assertThat(placed()).containsExactly("job", "job");
    assertThat(cluster.get(Table.TASK, "j4").getStatus().getErr()).contains("resources held for a pending service");
    replace("j2", "j5");
    assertThat(placed()).containsExactly("a", "job");
    replace("j3", "j6");
    assertThat(placed()).containsExactly("a", "job");
  }

  @Test
  void onlyAServiceThatCouldFitHoldsRoom() {
    cluster.put(Table.NODE, node("n1", 1, 300)).put(Table.TASK, job("j1")).settle();
    cluster.put(Table.TASK, pending("huge", "a", memory(400)), pending("fits", "a", memory(300)),
        pending("away", "b", memory(300).andThen(spec -> spec.getPlacementBuilder().addConstraints("node.id==n2")))).settle();
    cluster.put(Table.TASK, job("j2")).settle();
    assertThat(placed()).containsExactly("job");
    cluster.delete(Table.TASK, "fits").settle();
    assertThat(placed()).containsExactly("job", "job");
  }

  @ParameterizedTest
  @CsvSource({"STARTS_FAILING, false", "STARTS_FAILING, true", "OUT_OF_MEMORY, false", "LOW_MEMORY, true"})
  void aNodeUnderPressureIsUsedLast(NodeCondition.Code code, boolean byZone) {
    Node troubled = node("n1", node -> {
      node.getDescriptionBuilder().addConditionsBuilder().setCode(code);
      node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", "east");
    });
    Consumer<TaskSpec.Builder> spec = byZone ? spread("node.labels.zone") : spread();
    cluster.put(Table.NODE, troubled, node("n2")).put(Table.TASK, pending("a1", "a", spec), pending("a2", "a", spec)).settle();
    assertThat(cluster.state().all(Table.TASK)).extracting(Task::getNodeId).containsOnly("n2");
    cluster.delete(Table.NODE, "n2").put(Table.TASK, pending("a3", "a", spec)).settle();
    assertThat(cluster.get(Table.TASK, "a3").getNodeId()).isEqualTo("n1");
  }
}
