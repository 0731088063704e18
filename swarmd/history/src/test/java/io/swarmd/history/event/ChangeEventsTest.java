package io.swarmd.history.event;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.CountChange;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.reason.UpdateReason;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeEventsTest {

  private final StoreView view = StoreFixture.leading(new SimulatedEnvironment(1)).view();

  private <T extends Message> List<StoredEvent> events(Table<T> table, T before, T after) {
    Change<T> change = new Change.Updated<>(table, after, before);
    return ChangeEvents.of(change, new ChangeSet(1, List.of(change), view), "ann", Instant.EPOCH);
  }

  private <T extends Message> List<String> texts(Table<T> table, T before, T after) {
    return events(table, before, after).stream().map(event -> event.getEvent().getText() + event.getDetail()).toList();
  }

  private <T extends Message> List<String> textsWithUsers(Table<T> table, T before, T after) {
    return events(table, before, after).stream().map(StoredEvent::getEvent)
        .map(event -> (event.getUser() + " " + event.getText()).strip()).toList();
  }

  private static Resource stack(StackRevision.State state) {
    StackHistory.Builder history = StackHistory.newBuilder().setStack("shop");
    history.addRevisionsBuilder().setNumber(2).setState(state).getFailureBuilder().setService("shop_web")
        .setMessage("no such image");
    return InternalResources.with(StackRecord.KIND, "id", "id", history.build(), Optional.empty());
  }

  @Test
  void aFailedDeployHasOneEventWithoutAUser() {
    Resource applying = stack(StackRevision.State.APPLYING);
    Resource restoring = stack(StackRevision.State.RESTORING);

    assertThat(texts(Table.RESOURCE, applying, restoring)).containsExactly("revision 2 failed: no such image");
    assertThat(textsWithUsers(Table.RESOURCE, applying, restoring)).containsExactly("revision 2 failed");
    assertThat(texts(Table.RESOURCE, restoring, stack(StackRevision.State.FAILED))).isEmpty();
    assertThat(texts(Table.RESOURCE, applying, stack(StackRevision.State.SUPERSEDED))).isEmpty();
  }

  @Test
  void onlyARequestedRollbackHasAUser() {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:2");
    Service before = service.build();
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("web:1");
    UpdateStatus.Builder update = service.getUpdateStatusBuilder().setState(UpdateStatus.UpdateState.ROLLBACK_STARTED);

    UpdateReason.failed("a failed deploy").writeTo(update, "update rolled back");
    assertThat(textsWithUsers(Table.SERVICE, before, service.build()))
        .containsExactly("rolled back after a failed update: image web:1");

    UpdateReason.ROLLBACK_REQUESTED.writeTo(update, "manually requested rollback");
    assertThat(textsWithUsers(Table.SERVICE, before, service.build())).containsExactly("ann rolled back: image web:1");
  }

  @ParameterizedTest
  @CsvSource({"true, promoted", "false, ann promoted"})
  void aPromotionByADeployHasNoUser(boolean ofDeploy, String expected) {
    Service.Builder service = Service.newBuilder();
    service.getRolloutBuilder().setOfDeploy(ofDeploy).getTrialBuilder();
    Service before = service.build();
    service.getRolloutBuilder().getTrialBuilder().setPromote(true);

    assertThat(textsWithUsers(Table.SERVICE, before, service.build())).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      RUNNING | FAILED   | 3   | task: non-zero exit (3)     | task 2 crashed on n1 with exit code 3
      RUNNING | FAILED   | 137 | out of memory: limit 1 GiB | task 2 crashed on n1 with exit code 137: out of memory: limit 1 GiB
      RUNNING | FAILED   | 0   | unhealthy container: secret | task 2 failed on n1: unhealthy container
      RUNNING | COMPLETE | 0   | ''                          | task 2 exited on n1 with exit code 0
      RUNNING | FAILED   | 0   | exec: "secret": not found   | task 2 failed on n1: cannot run its command
      READY   | REJECTED | 0   | no such image               | task 2 could not start on n1: no such image
      SHUTDOWN | FAILED   | 143 | task: non-zero exit (143)   | ''
      """)
  void describesHowATaskEnded(TaskState desired, TaskState state, int exitCode, String error, String expected) {
    Task before = Task.newBuilder().setServiceId("s1").setSlot(2).setNodeId("n1").setDesiredState(desired).build();
    Task.Builder after = before.toBuilder();
    after.getStatusBuilder().setState(state).setErr(error).getContainerBuilder().setExitCode(exitCode);

    assertThat(String.join("", texts(Table.TASK, before, after.build()))).isEqualTo(expected);
    assertThat(texts(Table.TASK, after.build(), after.setDesiredState(TaskState.REMOVE).build())).isEmpty();
  }

  @Test
  void aScheduledServiceHasNoUpdateOutcome() {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().putLabels(Schedule.LABEL, "@daily");
    Service before = service.build();
    service.getUpdateStatusBuilder().setState(UpdateStatus.UpdateState.COMPLETED);

    assertThat(texts(Table.SERVICE, before, service.build())).isEmpty();
  }

  @Test
  void autoscalingHasItsCause() {
    Service.Builder service = Service.newBuilder();
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(4);
    Service before = service.build();
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(8);
    service.getScalingBuilder().getLastChangeBuilder().setFrom(4).setTo(8).setCause(CountChange.Cause.CPU).setPercent(135);

    assertThat(texts(Table.SERVICE, before, service.build())).containsExactly("autoscaled from 4 to 8 tasks, as CPU was at 135%");
  }

  private static Resource operation(BackupOperation.Kind kind, VolumeRun run) {
    return BackupOperations.resource(BackupOperation.newBuilder().setId(run.getId()).setKind(kind)
        .addParts(OperationPart.newBuilder().setName("db").setRun(run)).build(), Optional.empty());
  }

  private List<String> textsOfNew(Resource resource) {
    Change<Resource> change = new Change.Created<>(Table.RESOURCE, resource);
    return ChangeEvents.of(change, new ChangeSet(1, List.of(change), view), "ann", Instant.EPOCH).stream()
        .map(event -> event.getEvent().getText()).toList();
  }

  @Test
  void aRestoreHasAStartAndAnEnd() {
    VolumeBackupState.Builder state = VolumeBackupState.newBuilder().setVolume("db");
    VolumeRun.Builder run = VolumeRun.newBuilder().setId("r1").setSnapshot("0123abcd");
    Resource idle = VolumeBackup.resource(state.build(), Optional.empty());
    Resource running = operation(BackupOperation.Kind.RESTORE, run.build());
    Resource failed = VolumeBackup.resource(state.setLastRestore(run.setError("disk full")).build(), Optional.empty());

    assertThat(textsOfNew(running)).containsExactly("restore of backup 0123abcd started");
    assertThat(texts(Table.RESOURCE, idle, failed)).containsExactly("restore of backup 0123abcd failed: disk full");
    assertThat(texts(Table.RESOURCE, failed, failed)).isEmpty();
  }

  @Test
  void restoreTestIsNoBackup() {
    VolumeRun test = VolumeRun.newBuilder().setId("r1").setIsTest(true).build();
    VolumeBackupState.Builder state = VolumeBackupState.newBuilder().setVolume("shop_db");
    Resource idle = VolumeBackup.resource(state.build(), Optional.empty());
    Resource running = operation(BackupOperation.Kind.TEST, test);
    state.setLastTest(test).getTestedBuilder().setOutcome(RestoreTestResult.Outcome.FAILED).setReason("it exited");

    assertThat(textsOfNew(running)).containsExactly("restore test started");
    assertThat(texts(Table.RESOURCE, idle, VolumeBackup.resource(state.build(), Optional.empty())))
        .containsExactly("restore test result: failed: it exited");
  }
}
