package io.swarmd.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.swarmd.allocator.Allocator;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.orchestrator.TaskOrchestrator;
import io.swarmd.scheduler.Scheduler;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.state.StoreState;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Loops other than reconcilers also continue after failing on one service. */
class OneBadServiceTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static Service service(String id) {
    Service.Builder service = Service.newBuilder().setId(id);
    service.getSpecBuilder().getAnnotationsBuilder().setName(id);
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web");
    return service.build();
  }

  private static Task task(String service, TaskState state) {
    Task.Builder task = Task.newBuilder().setId(service + "1").setServiceId(service).setSlot(1)
        .setDesiredState(TaskState.RUNNING).setSpec(service(service).getSpec().getTask());
    task.getStatusBuilder().setState(state);
    return task.build();
  }

  /** Starts the loop twice on a state in which looking up the service {@code bad} fails. */
  private static List<Unit> afterARestart(ControlLoop loop, Message... objects) {
    StoreView state = StoreState.of(objects);
    StoreView view = (StoreView) Proxy.newProxyInstance(StoreView.class.getClassLoader(), new Class<?>[] {StoreView.class},
        (proxy, method, arguments) -> {
          if (arguments != null && List.of(arguments).equals(List.of(Table.SERVICE, "bad"))) {
            throw new IllegalStateException("bad service");
          }
          return method.invoke(state, arguments);
        });
    assertThatThrownBy(() -> loop.start(view, NOW)).hasMessage("bad service");
    return loop.start(view, NOW.plusSeconds(1));
  }

  @Test
  void orchestratorCreatesTheOtherTasks() {
    assertThat(afterARestart(new TaskOrchestrator(new SimulatedEnvironment(1)), service("bad"), service("good")))
        .singleElement().extracting(Unit::key).asString().contains("good");
  }

  @Test
  void theAllocatorServesTheOtherTasks() {
    assertThat(afterARestart(new Allocator(), service("bad"), service("good"), task("bad", TaskState.NEW),
        task("good", TaskState.NEW))).isNotEmpty().allSatisfy(unit -> assertThat(unit.key()).contains("good"));
  }

  @Test
  void theSchedulerPlacesTheOtherTasks() {
    Node.Builder node = Node.newBuilder().setId("n1").setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.READY));
    assertThat(afterARestart(new Scheduler(), node.build(), service("bad"), service("good"), task("bad", TaskState.PENDING),
        task("good", TaskState.PENDING))).extracting(Unit::key).containsExactly("good1");
  }
}
