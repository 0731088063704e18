package io.swarmd.orchestrator.startorder;

import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Table;
import io.swarmd.store.stack.DeployActivity;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a service may start, and its tasks' status until then. */
class StartGateTest {

  private final DeployActivity activity = new DeployActivity();
  private final LoopRig rig = new LoopRig(new StartGate(activity));

  private static Service waiting(String dependsOn) {
    Service.Builder web = replicated("web", 1).toBuilder().setWaitsForOthers(true);
    web.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels(StartOrder.LABEL, dependsOn);
    return web.build();
  }

  private static Service named(Service service) {
    Service.Builder named = service.toBuilder();
    named.getSpecBuilder().getAnnotationsBuilder().setName(service.getId());
    return named.build();
  }

  private void given(String dependsOn, com.google.protobuf.Message... others) {
    Service web = waiting(dependsOn);
    rig.given(others).given(web, node("n"), task(web, "t", 1, "", TaskState.RUNNING, TaskState.PENDING));
    rig.start().pass(Duration.ofSeconds(1));
  }

  private boolean mayStart() {
    return !rig.service("web").getWaitsForOthers();
  }

  private String statusMessage() {
    return rig.task("t").getStatus().getErr();
  }

  @Test
  @Tag("compose-files-37")
  @Tag("compose-files-38")
  void itWaitsUntilAllTasksAreHealthy() {
    Service db = named(replicated("db", 2));
    given("db:service_healthy", db, running(db, "d1", 1, "n"), task(db, "d2", 2, "n", TaskState.RUNNING, TaskState.STARTING));
    assertThat(statusMessage()).isEqualTo("waits for db: 1 of 2 healthy");
    assertThat(rig.task("t").getStatus().getReason().getBlocker().getService()).isEqualTo("db");

    rig.report("d2", TaskState.RUNNING).pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  void aServiceThatIsUpdatedIsNotReadyYet() {
    Service db = named(replicated("db", 1));
    given("db:service_healthy", TestObjects.withImage(db, "image:2"), running(db, "d1", 1, "n"));
    assertThat(statusMessage()).isEqualTo("waits for db: 0 of 1 healthy");
  }

  @Test
  void itWaitsForServicesThatDoNotExistYet() {
    given("db,cache:service_healthy");
    assertThat(statusMessage()).isEqualTo("waits for db: there is no such service yet; cache: there is no such service yet");
    rig.create(named(replicated("db", 0))).pass(Duration.ofSeconds(1));
    assertThat(statusMessage()).isEqualTo("waits for cache: there is no such service yet");
    rig.create(named(replicated("cache", 0))).pass(Duration.ofSeconds(1));
    assertThat(mayStart()).isTrue();
  }

  @Test
  @Tag("compose-files-40")
  void serviceWithoutTasksIsNotAwaited() {
    given("db:service_healthy,init:service_completed_successfully", named(replicated("db", 0)), named(replicated("init", 0)));
    assertThat(mayStart()).isTrue();
  }

  @Test
  @Tag("compose-files-41")
  void anOptionalServiceMayBeMissingOrFail() {
    given("db:service_healthy:optional");
    assertThat(mayStart()).isTrue();

    Service db = named(replicated("db", 1));
    LoopRig other = new LoopRig(new StartGate(activity)).given(waiting("db:service_healthy:optional"), db, node("n"),
        task(db, "d", 1, "n", TaskState.RUNNING, TaskState.STARTING)).start().pass(Duration.ofSeconds(1));
    assertThat(other.service("web").getWaitsForOthers()).isTrue();
    other.update(Table.TASK, "d", task -> failed(task, "unhealthy container")).pass(Duration.ofSeconds(1));
    assertThat(other.service("web").getWaitsForOthers()).isFalse();
  }

  private static Task failed(Task task, String why) {
    return task.toBuilder().setStatus(task.getStatus().toBuilder().setState(TaskState.FAILED).setErr(why)).build();
  }

  @Test
  @Tag("compose-files-42")
  void reportsMigrationFailure() {
    Service init = named(TestObjects.replicatedJob("init", 1, 1));
    given("init:service_completed_successfully", init, task(init, "i1", 0, "n", TaskState.COMPLETE, TaskState.RUNNING));
    assertThat(statusMessage()).isEqualTo("waits for init: 0 of 1 completed");

    rig.update(Table.TASK, "i1", task -> failed(task, "task: non-zero exit (1)")).pass(Duration.ofSeconds(1));
    assertThat(statusMessage()).isEqualTo("waits for init: 0 of 1 completed, the last one failed: non-zero exit (1)");
    rig.create(task(init, "i2", 0, "n", TaskState.COMPLETE, TaskState.COMPLETE)).pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  void aServiceThatIsNotRestartedCanCompleteToo() {
    Service init = named(TestObjects.withRestart(replicated("init", 1),
        TestObjects.restart(RestartCondition.ON_FAILURE, Duration.ZERO)));
    given("init:service_completed_successfully", init, running(init, "i", 1, "n"));
    assertThat(mayStart()).isFalse();
    rig.report("i", TaskState.COMPLETE).pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  void aGlobalServiceIsReadyWhenItRunsOnAllItsNodes() {
    Service db = named(TestObjects.global("db"));
    given("db:service_healthy", db, node("m"), running(db, "d1", 0, "n"));
    assertThat(statusMessage()).isEqualTo("waits for db: 1 of 2 healthy");
    rig.write(tx -> tx.delete(Table.NODE, "m")).pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  void aNodeThatCannotRunAGlobalServiceIsNotWaitedFor() {
    Service db = named(TestObjects.global("db"));
    Node.Builder withoutEngine = node("m").toBuilder();
    withoutEngine.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "process");
    given("db:service_healthy", db, withoutEngine.build(), running(db, "d1", 0, "n"));
    rig.pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  @Tag("compose-files-46")
  void newLeaderResumes() {
    Service db = named(replicated("db", 1));
    given("db:service_healthy", db, task(db, "d", 1, "n", TaskState.RUNNING, TaskState.STARTING));
    rig.given(running(db, "d", 1, "n")).start().pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  /** Otherwise each task that becomes ready would change each task that waits. */
  @Test
  void throttlesStatusMessages() {
    Service db = named(replicated("db", 50));
    Service web = waiting("db:service_healthy");
    for (int slot = 1; slot <= 200; slot++) {
      rig.given(task(web, "t" + slot, slot, "", TaskState.RUNNING, TaskState.PENDING));
    }
    rig.given(db, web, node("n")).start().settle();
    assertThat(rig.unitsSeen()).isEqualTo(200);
    for (int slot = 1; slot < 50; slot++) {
      rig.create(running(db, "d" + slot, slot, "n")).pass(Duration.ofMillis(10));
    }
    assertThat(rig.unitsSeen()).isEqualTo(200);
    rig.pass(Duration.ofSeconds(2));
    assertThat(rig.unitsSeen()).isEqualTo(400);
    assertThat(rig.task("t7").getStatus().getErr()).isEqualTo("waits for db: 49 of 50 healthy");
  }

  @Test
  void startedMeansThatATaskOfItsPresentVersionHasStarted() {
    Service db = named(replicated("db", 2));
    Service next = TestObjects.withImage(db, "image:2");
    given("db", next, running(db, "old", 1, "n"), task(next, "new", 1, "n", TaskState.RUNNING, TaskState.PREPARING));
    assertThat(statusMessage()).isEqualTo("waits for db: no task has started");

    rig.report("new", TaskState.STARTING).pass(Duration.ofMillis(200));
    assertThat(mayStart()).isTrue();
  }

  /** A stack in which web waits for a migration that has completed. */
  private void givenAStack() {
    Service.Builder migrate = TestObjects.replicatedJob("migrate", 1, 1).toBuilder();
    migrate.getSpecBuilder().getAnnotationsBuilder().setName("shop_migrate").putLabels(Stack.LABEL, "shop");
    Service.Builder web = waiting("migrate:service_completed_successfully").toBuilder().setWaitsForOthers(false);
    web.getSpecBuilder().getAnnotationsBuilder().setName("shop_web").putLabels(Stack.LABEL, "shop");
    Service.Builder other = replicated("other", 0).toBuilder();
    other.getSpecBuilder().getAnnotationsBuilder().setName("shop_other").putLabels(Stack.LABEL, "shop");
    rig.given(migrate.build(), web.build(), other.build(), node("n"),
        task(migrate.build(), "m1", 0, "n", TaskState.COMPLETE, TaskState.COMPLETE)).start().settle();
  }

  /** Writes a service as an update by a client does. */
  private LoopRig deploy(String id) {
    return rig.update(Table.SERVICE, id, service -> {
      Service.Builder written = service.toBuilder().setWaitsForOthers(id.equals("web"));
      written.getSpecVersionBuilder().setIndex(service.getSpecVersion().getIndex() + 1);
      if (written.hasJobStatus()) {
        written.getJobStatusBuilder().getJobIterationBuilder().setIndex(service.getJobStatus().getJobIteration().getIndex() + 1);
      }
      return written.build();
    });
  }

  private void migrated(String taskId) {
    rig.create(task(rig.service("migrate"), taskId, 0, "n", TaskState.COMPLETE, TaskState.COMPLETE)).pass(Duration.ofMillis(200));
  }

  @Test
  void aServiceThatADeployWritesFirstWaitsForTheNewRunOfItsMigration() {
    givenAStack();
    for (String run : List.of("m2", "m3")) {
      deploy("web").pass(Duration.ofSeconds(4));
      deploy("other").pass(Duration.ofSeconds(4));
      assertThat(mayStart()).isFalse();
      deploy("migrate").pass(Duration.ofMillis(200));
      assertThat(mayStart()).isFalse();
      migrated(run);
      assertThat(mayStart()).isTrue();
    }
  }

  @Test
  void aDeployInTheRightOrderIsNotHeldUp() {
    givenAStack();
    deploy("migrate");
    deploy("web");
    migrated("m2");
    assertThat(mayStart()).isTrue();
  }

  @Test
  void anUpdateOfOneServiceStartsWhenNoDeployFollows() {
    givenAStack();
    deploy("web").pass(DeployActivity.QUIET_PERIOD.plusMillis(200));
    assertThat(mayStart()).isTrue();
  }

  @Test
  void idleWithoutWaitingServices() {
    Service db = named(replicated("db", 1));
    rig.given(db, running(db, "d", 1, "n")).start().settle().report("d", TaskState.FAILED).pass(Duration.ofMinutes(1));
    assertThat(rig.unitsSeen()).isZero();
  }

  @Test
  void automaticRollbackWaitsForNoDependency() {
    given("db");

    rig.update(Table.SERVICE, "web", web -> web.toBuilder()
        .setUpdateStatus(UpdateStatus.newBuilder().setState(UpdateStatus.UpdateState.ROLLBACK_STARTED)).build()).settle();

    assertThat(mayStart()).isTrue();
  }
}
