package io.swarmd.agent.volume;

import static io.swarmd.agent.TestTasks.assigned;
import static io.swarmd.agent.TestTasks.change;
import static io.swarmd.agent.TestTasks.complete;
import static io.swarmd.agent.TestTasks.incremental;
import static io.swarmd.agent.TestTasks.removeTask;
import static io.swarmd.agent.TestTasks.update;
import static io.swarmd.agent.TestTasks.wanted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.worker.Assigned;
import io.swarmd.agent.worker.ScriptedExecutor;
import io.swarmd.agent.worker.Worker;
import io.swarmd.api.Assignment;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentChange.AssignmentAction;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.Driver;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.VolumeSecret;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NodeVolumesTest {

  private static final VolumeAssignment DATA = VolumeAssignment.newBuilder().setId("v").setVolumeId("id-data")
      .setDriver(Driver.newBuilder().setName("folders")).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final ScriptedExecutor executor = new ScriptedExecutor();
  private final ScriptedStorage storage = new ScriptedStorage();
  private final MemoryTaskDatabase database = new MemoryTaskDatabase();
  private final Map<String, TaskStatus> statuses = new HashMap<>();
  private final List<RuntimeException> fatal = new ArrayList<>();
  private final List<String> reported = new ArrayList<>();
  private final EventLoop loop = environment.newLoop("worker");
  private CompletableFuture<Void> heard = CompletableFuture.completedFuture(null);
  private Worker worker = worker();

  private Worker worker() {
    Worker made = new Worker(loop, environment, Duration.ofSeconds(1), executor, database, statuses::putAll, fatal::add);
    made.useStorage(storage, volume -> {
      reported.add(volume.getId() + (volume.getUnpublished() ? "" : ": " + volume.getFailure()));
      return heard;
    });
    return made;
  }

  private static Task user(String id) {
    return assigned(id).toBuilder()
        .addVolumes(VolumeAttachment.newBuilder().setId("v").setSource("data").setTarget("/data")).build();
  }

  private static AssignmentChange mount(VolumeAssignment volume) {
    return change(AssignmentAction.UPDATE, Assignment.newBuilder().setVolume(volume).build());
  }

  private static AssignmentChange unmount(VolumeAssignment volume) {
    return change(AssignmentAction.REMOVE, Assignment.newBuilder().setVolume(volume).build());
  }

  private void apply(AssignmentChange... changes) {
    apply(incremental("", "", changes));
  }

  private void apply(AssignmentsMessage message) {
    loop.execute(() -> worker.apply(Assigned.of(message)));
    environment.runDue();
  }

  private void restartAgent() {
    worker = worker();
    loop.execute(worker::recover);
    environment.runDue();
  }

  private void expect(String task, TaskState state, String err) {
    assertThat(statuses.get(task)).extracting(TaskStatus::getState, TaskStatus::getErr).containsExactly(state, err);
    assertThat(fatal).isEmpty();
  }

  @Test
  @Tag("cluster-volumes-8")
  void aTaskIsPreparedOnceItsVolumeIsMounted() {
    apply(update(user("a")));
    assertThat(executor.calls).isEmpty();

    apply(mount(DATA));

    expect("a", TaskState.RUNNING, "");
    assertThat(storage.calls).startsWith("mount v");
    assertThat(executor.dependencies.get("a").volume("v")).isEqualTo(new MountedVolume(Path.of("/published/v"), false));
    assertThatThrownBy(() -> executor.dependencies.get("a").volume("w")).hasMessage("task not authorized to access volume w");
  }

  @Test
  void reportsWaitReason() {
    apply(update(user("a")));
    expect("a", TaskState.PREPARING, "");
    environment.runFor(Duration.ofSeconds(1));
    expect("a", TaskState.PREPARING, "waiting for volume data: it is not attached to this node yet");

    storage.fail("mount v", Status.Code.INTERNAL, "no such device");
    apply(mount(DATA));
    environment.runFor(Duration.ofSeconds(2));
    expect("a", TaskState.PREPARING, "waiting for volume data: CSI plugin folders: no such device");

    storage.succeed("mount v");
    environment.runFor(Duration.ofSeconds(5));
    expect("a", TaskState.RUNNING, "");
  }

  @Test
  void permanentMountFailureFailsTask() {
    storage.fail("mount v", Status.Code.INVALID_ARGUMENT, "unknown file system zfs");
    apply(update(user("a")), mount(DATA));

    expect("a", TaskState.REJECTED, "volume data cannot be mounted: CSI plugin folders: unknown file system zfs");
    environment.runFor(Duration.ofHours(1));
    assertThat(storage.calls).containsExactly("mount v");
  }

  @Test
  void aMountThatTakesTooLongFailsTheTask() {
    storage.hang("mount v");
    apply(update(user("a")), mount(DATA));
    environment.runFor(Duration.ofMinutes(4));
    expect("a", TaskState.PREPARING, "waiting for volume data: CSI plugin folders is mounting it");

    environment.runFor(Duration.ofMinutes(1));
    expect("a", TaskState.REJECTED,
        "volume data was not mounted within 5 minutes: CSI plugin folders is mounting it");
  }

  @Test
  void retriesFailedMountWithBackoff() {
    storage.fail("mount v", Status.Code.UNAVAILABLE, "away");
    apply(mount(DATA));
    environment.runFor(Duration.ofSeconds(1));
    assertThat(storage.calls).as("after 0, 100, 300 and 700 ms").hasSize(4);

    storage.succeed("mount v");
    storage.changed.run();
    environment.runDue();
    assertThat(storage.calls).as("at once, as the driver is back").hasSize(5);
  }

  @Test
  @Tag("cluster-volumes-12")
  void aVolumeIsReportedOnceItIsUnmounted() {
    apply(update(user("a")), mount(DATA));
    CompletableFuture<?> unmounting = storage.hang("unmount v");

    apply(update(wanted(user("a"), TaskState.SHUTDOWN)));
    apply(unmount(DATA));
    assertThat(storage.calls).last().isEqualTo("unmount v");
    assertThat(reported).isEmpty();

    unmounting.complete(null);
    environment.runDue();
    assertThat(reported).containsExactly("v");
    assertThat(database.volumes()).isEmpty();
    environment.runFor(Duration.ofHours(1));
    assertThat(reported).hasSize(1);
  }

  @Test
  void reportsUnmountFailureToManagers() {
    apply(mount(DATA));
    storage.fail("unmount v", Status.Code.UNAVAILABLE, "away");
    apply(unmount(DATA));
    assertThat(reported).containsExactly("v: CSI plugin folders cannot unmount it: away");

    storage.succeed("unmount v");
    environment.runFor(Duration.ofMinutes(1));
    assertThat(reported).last().isEqualTo("v");
  }

  @Test
  void aVolumeIsNotTakenFromARunningTask() {
    apply(update(user("a")), mount(DATA));
    CompletableFuture<Void> removal = executor.answer("remove a");
    apply(unmount(DATA));
    apply(removeTask("a"));
    assertThat(storage.calls).doesNotContain("unmount v");

    removal.complete(null);
    environment.runDue();
    assertThat(storage.calls).last().isEqualTo("unmount v");
    assertThat(reported).containsExactly("v");
  }

  @Test
  void resendsLostReportOnRepeatedRequest() {
    apply(mount(DATA));
    heard = CompletableFuture.failedFuture(new IllegalStateException("no session"));
    apply(unmount(DATA));
    heard = CompletableFuture.completedFuture(null);
    apply(unmount(DATA));

    assertThat(reported).containsExactly("v", "v");
    assertThat(storage.calls).containsExactly("mount v", "unmount v");
  }

  @Test
  void aVolumeThatWasNeverHereIsReportedWithoutItsDriver() {
    apply(unmount(DATA.toBuilder().setDriver(Driver.newBuilder().setName("missing")).build()));

    assertThat(reported).containsExactly("v");
    assertThat(storage.calls).isEmpty();
  }

  @Test
  void aVolumeThatTheManagersNoLongerKnowIsUnmounted() {
    apply(mount(DATA));
    apply(complete("1"));

    assertThat(storage.calls).containsExactly("mount v", "unmount v");
  }

  @Test
  @Tag("cluster-volumes-11")
  void tasksShareOneMount() {
    apply(update(user("a")), update(user("b")), mount(DATA));
    apply(removeTask("a"));

    expect("b", TaskState.RUNNING, "");
    assertThat(storage.calls).doesNotContain("unmount v");
  }

  @Test
  @Tag("cluster-volumes-33")
  @Tag("cluster-volumes-34")
  void aRestartedAgentLeavesRunningTasksAloneAndStillUnmounts() {
    apply(update(user("a")), mount(DATA));
    executor.calls.clear();
    restartAgent();
    assertThat(executor.calls).containsExactly("awaitEnd a");
    assertThat(storage.calls).last().isEqualTo("mount v");

    apply(complete("1"));
    assertThat(storage.calls).last().isEqualTo("unmount v");
  }

  @Test
  @Tag("cluster-volumes-35")
  void rechecksVolumeBeforeTaskStarts() {
    apply(update(wanted(user("a"), TaskState.READY)), mount(DATA));
    expect("a", TaskState.READY, "");
    storage.calls.clear();
    CompletableFuture<?> again = storage.hang("mount v");

    apply(update(user("a")));
    assertThat(storage.calls).containsExactly("mount v");
    assertThat(executor.calls).doesNotContain("start a");

    again.complete(null);
    environment.runDue();
    expect("a", TaskState.RUNNING, "");
  }

  @Test
  void theDriverGetsTheSecretsByItsOwnKeys() {
    VolumeAssignment secured =
        DATA.toBuilder().addSecrets(VolumeSecret.newBuilder().setKey("password").setSecret("s")).build();
    apply(mount(secured));
    assertThat(storage.calls).isEmpty();

    Secret secret = Secret.newBuilder().setId("s")
        .setSpec(SecretSpec.newBuilder().setData(ByteString.copyFromUtf8("open"))).build();
    apply(update(secret), mount(secured));
    assertThat(storage.secrets).containsExactly(Map.of("password", "open"));
  }

  @Test
  void aNodeThatLeavesUnmountsItsVolumes() {
    apply(update(user("a")), mount(DATA));
    CompletableFuture<?> unmounting = storage.hang("unmount v");
    CompletableFuture<Void> left = CompletableFuture.supplyAsync(worker::leave, loop).thenCompose(leaving -> leaving);
    environment.runDue();
    assertThat(left).isNotDone();

    unmounting.complete(null);
    environment.runDue();
    assertThat(left).isCompleted();
    assertThat(reported).isEmpty();
  }
}
