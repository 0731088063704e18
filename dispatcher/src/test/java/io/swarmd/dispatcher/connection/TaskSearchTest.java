package io.swarmd.dispatcher.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.Samples;
import io.swarmd.dispatcher.connection.ConnectionRequester.Reachability;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.simulated.StoreFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** By which names a task is found, and the errors for tasks that cannot be reached. */
class TaskSearchTest {

  private final StoreFixture store = StoreFixture.leading(new SimulatedEnvironment(1));

  private static Task task(String id, long slot, String nodeId, TaskState state, String container) {
    Task.Builder task = Samples.task(id, nodeId, state).toBuilder().setServiceId("s1").setSlot(slot);
    task.getServiceAnnotationsBuilder().setName("web");
    task.getStatusBuilder().getContainerBuilder().setContainerId(container);
    return task.build();
  }

  private static Service service(String id, String name) {
    Service.Builder service = Service.newBuilder().setId(id);
    service.getSpecBuilder().getAnnotationsBuilder().setName(name);
    return service.build();
  }

  private static Node node(String id, NodeStatus.State state, boolean ours) {
    Node.Builder node = Samples.node(id, state).toBuilder();
    node.getDescriptionBuilder().setHostname("host-" + id);
    if (ours) {
      node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    }
    return node.build();
  }

  private String found(String reference) {
    return new TaskSearch(store.view()).find(reference).getId();
  }

  private String placed(String reference) {
    return new TaskSearch(store.view()).findIncludingSlots(reference).getId();
  }

  @Test
  void findsTaskByIdNameAndContainer() {
    store.commit(service("s1", "web"), task("t1", 1, "n1", TaskState.RUNNING, "abcdef0123"),
        task("t2", 2, "n2", TaskState.RUNNING, "abcdff0123"));
    assertThat(found("t1")).isEqualTo("t1");
    assertThat(found("web.2.t2")).isEqualTo("t2");
    assertThat(found("abcdef")).isEqualTo("t1");
    assertThatThrownBy(() -> found("abcde")).as("too short").hasMessage("NOT_FOUND: task abcde not found");
    assertThatThrownBy(() -> found("web.2")).as("a place is no name").hasMessageContaining("not found");
    assertThatThrownBy(() -> found("")).hasMessageContaining("not found");
  }

  @Test
  void findsRunningTaskBySlot() {
    store.commit(service("s1", "web"), task("t0", 1, "n1", TaskState.FAILED, ""), task("t1", 1, "n1", TaskState.RUNNING, ""),
        task("t2", 2, "n2", TaskState.RUNNING, ""));
    assertThat(placed("web.1")).isEqualTo("t1");
    assertThatThrownBy(() -> placed("web")).hasMessage(
        "INVALID_ARGUMENT: web matches 2 tasks: name one, such as web.1.t1, web.2.t2");
    assertThatThrownBy(() -> placed("web.3")).hasMessageContaining("not found");
    store.delete(io.swarmd.store.Table.TASK, "t2");
    assertThat(placed("web")).isEqualTo("t1");
  }

  @Test
  void findsGlobalTaskByNode() {
    store.commit(service("s1", "web"), node("n1", NodeStatus.State.READY, true), task("t1", 0, "n1", TaskState.RUNNING, ""),
        task("t2", 0, "n2", TaskState.RUNNING, ""));
    assertThat(placed("web.host-n1")).isEqualTo("t1");
    assertThat(placed("web.n2")).isEqualTo("t2");
  }

  private String obstacle(Task task) {
    return Reachability.obstacle(task, store.view()).map(status -> status.getCode() + ": " + status.getDescription())
        .orElse("");
  }

  @Test
  void unreachableTaskReportsReasonAndFix() {
    store.commit(node("ours", NodeStatus.State.READY, true), node("down", NodeStatus.State.DOWN, true),
        node("stock", NodeStatus.State.READY, false));
    assertThat(obstacle(task("t1", 1, "ours", TaskState.RUNNING, ""))).isEmpty();
    assertThat(obstacle(task("t1", 1, "down", TaskState.RUNNING, "")))
        .isEqualTo("UNAVAILABLE: task web.1.t1 is on host-down, which is down");
    assertThat(obstacle(task("t1", 1, "stock", TaskState.RUNNING, "")))
        .contains("runs on host-stock, a Docker Engine", "docker -H ssh://host-stock", "web.1.t1");
    assertThat(obstacle(task("t1", 1, "", TaskState.PENDING, ""))).contains("is not assigned to a node yet",
        "swarmctl service ps web");
    assertThat(obstacle(task("t1", 1, "gone", TaskState.ORPHANED, ""))).contains("was removed");
  }

  @Test
  void firstSlotMeansTheServingTaskAfterADeploy() {
    Service.Builder web = service("s1", "web").toBuilder();
    web.getRolloutBuilder().setOfDeploy(true).setServingSet(1).setLastSet(1).getKeptBuilder().setSet(0);
    store.commit(web.build(), task("old", 1, "n1", TaskState.RUNNING, ""),
        task("new", 2, "n1", TaskState.RUNNING, "").toBuilder().setTaskSet(1).build());

    assertThat(List.of(placed("web"), placed("web.1"), placed("web.2"))).containsOnly("new");
    assertThatThrownBy(() -> placed("web.3")).hasMessageContaining("not found");
  }

  @Test
  void findsRunningTaskByContainerName() {
    Service.Builder web = service("s1", "web").toBuilder();
    web.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.container-name", "site");
    store.commit(web.build(), task("t1", 1, "n1", TaskState.RUNNING, "c1"), task("t2", 1, "n1", TaskState.FAILED, "c2"));

    assertThat(List.of(found("site"), placed("site"))).containsOnly("t1");
  }
}
