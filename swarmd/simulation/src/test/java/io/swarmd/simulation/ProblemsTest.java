package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Resource;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Secret;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.image.PruneRecord;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Webhook alerts and job timeouts. */
@Tag("longer")
class ProblemsTest extends MonitoredSwarm {

  @Test
  void healthySwarmSendsNothingThroughUpdatesAndElections() {
    create("web", spec -> spec.getReplicatedBuilder().setReplicas(20));
    create("report", spec ->
        spec.getAnnotationsBuilder().putLabels(Schedule.LABEL, "* * * * *").putLabels(TimeLimit.LABEL, "30s"));
    create("resting", spec -> spec.getAnnotationsBuilder().putLabels("swarmd.stopped", "true"));
    for (int round = 0; round < 5; round++) {
      update("web", spec -> spec.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1));
      advance(100);
      electAnother(100);
    }
    assertThat(lines).isEmpty();
    assertThat(tasks("report")).extracting(task -> task.getStatus().getErr()).containsOnly("");
  }

  @Test
  void lostNodeIsSentOnceAndSoIsItsReturnUnderAnyLeader() {
    create("web", spec -> spec.getReplicatedBuilder().setReplicas(2));
    advance(10);
    cluster.crash(cluster.workers().getFirst(), true);
    for (int round = 0; round < 6; round++) {
      advance(90);
      electAnother(1);
    }
    assertThat(lines).containsExactly("Problem: node w1: is down");

    cluster.start(cluster.workers().getFirst());
    for (int round = 0; round < 6; round++) {
      electAnother(90);
    }
    assertThat(lines).containsExactly("Problem: node w1: is down", "Resolved: node w1");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void shortOutageIsSentOnlyIfTasksWereReplaced(int replicas) {
    create("web", spec -> spec.getReplicatedBuilder().setReplicas(replicas));
    advance(10);
    cluster.crash(cluster.workers().getFirst(), true);
    advance(25);
    cluster.start(cluster.workers().getFirst());
    advance(300);
    assertThat(lines).isEqualTo(replicas == 0 ? List.of()
        : List.of("Problem: node w1: was down briefly, and its tasks were replaced", "Resolved: node w1"));
  }

  @Test
  void fillingStateDiskDoesNotHideAHungEngine() {
    SimulatedWorker worker = cluster.workers().getFirst();
    NodeDescription.Builder filling = swarmd("w1").toBuilder();
    filling.getEngineBuilder().putLabels(DiskLabels.STATE_USED, "90%").putLabels(DiskLabels.USED, "90%");
    worker.changeHardware(filling.build());
    advance(60);
    electAnother(100);
    worker.changeHardware(ExecutorFailure.addTo(filling.build(), new IOException("the Engine hangs")));
    advance(30);
    cluster.crash(worker, true);
    advance(60);
    assertThat(view().get(Table.NODE, "w1").orElseThrow().getStatus().getMessage()).isEqualTo("the Engine hangs");
    assertThat(lines).containsExactly("Problem: node w1: is low on disk space: the disk of its state directory is 90% full",
        "Problem: node w1: is down: the Engine hangs");
  }

  @Test
  void brokenPathIsSentOnceAndResolved() {
    NodeDescription.Builder blocked = swarmd("w1").toBuilder();
    blocked.getEngineBuilder().putLabels(NetworkLabels.BROKEN_PATHS, "w2=vxlan");
    cluster.workers().getFirst().changeHardware(blocked.build());
    advance(120);
    cluster.workers().getFirst().changeHardware(swarmd("w1"));
    advance(120);
    assertThat(lines).containsExactly(
        "Problem: path between w1 and w2: overlay traffic is lost; check that UDP port 4789 is open in both directions",
        "Resolved: path between w1 and w2");
  }

  @Test
  void serviceThatKeepsCrashingIsOneProblem() {
    setBehavior(CRASHING);
    create("web", spec -> spec.getReplicatedBuilder().setReplicas(1));
    advance(3600);
    assertThat(lines).singleElement().asString().startsWith("Problem: service web: crash loop");

    setBehavior(TaskBehavior.CALM);
    advance(300);
    assertThat(lines).hasSize(2).last().isEqualTo("Resolved: service web");
  }

  @Test
  void dumpCommandOutputIsNotSent() {
    create("db", spec -> {
      spec.getReplicatedBuilder().setReplicas(0);
      spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data")
          .setTarget("/data").getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@yearly");
    });
    advance(5);
    cluster.leader().flatMap(SimulatedManager::store).orElseThrow().update(tx -> {
      VolumeBackupState.Builder state = BackedUpVolumes.state("data", tx).orElseThrow().toBuilder();
      state.getLastBackupBuilder().setError(ReasonCode.DUMP_FAILED + "1: wrong password hunter2");
      tx.create(Table.SECRET, TargetSecrets.secret(BackupTarget.newBuilder().setName("offsite").build()));
      tx.create(Table.EXTENSION, Home.EXTENSION);
      tx.create(Table.RESOURCE, Home.undecided("data").resource(Optional.empty()));
      return tx.update(Table.RESOURCE, VolumeBackup.resource(state.build(), tx.get(Table.RESOURCE, VolumeBackup.id("data"))));
    });
    advance(60);
    assertThat(lines).containsExactly("Problem: backup of volume data: the backup failed: the dump command ended with 1");
    assertThat(BackedUpVolumes.status("data", view(), environment.now())).endsWith("hunter2");
  }

  @Test
  void unreadableRecordsAreReportedAndKeptAndHoldOnlyTheirOwnTasks() {
    Resource.Builder home = Home.undecided("data").resource(Optional.empty()).toBuilder();
    home.getAnnotationsBuilder().clearLabels();
    List<Resource> damaged = Stream.of(home.build(),
            VolumeBackup.resource(VolumeBackupState.newBuilder().setVolume("data").build(), Optional.empty()),
            SwarmBackupRecord.with(SwarmBackupState.getDefaultInstance(), Optional.empty()),
            PruneRecord.with(List.of(), Optional.empty(), environment.now()))
        .map(record -> record.toBuilder().clearPayload().build()).toList();
    List<String> secrets = List.of(ProxySecrets.SETTINGS, ProxySecrets.KEYS, ProxySecrets.idOf("a.test"),
        TargetSecrets.id("attic"));
    cluster.leader().flatMap(SimulatedManager::store).orElseThrow().update(tx -> {
      damaged.forEach(record -> Records.put(tx, Table.RESOURCE, record));
      for (String id : secrets) {
        Secret.Builder secret = InternalSecrets.with(id, Secret.getDefaultInstance(), Optional.empty()).toBuilder();
        secret.getSpecBuilder().setData(ByteString.copyFromUtf8("?"));
        Records.put(tx, Table.SECRET, secret.build());
      }
      return true;
    });
    advance(5);
    electAnother(30);
    create("web", _ -> { });
    create("db", spec -> spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME)
        .setSource("data").setTarget("/data").getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@yearly"));
    advance(180);

    assertThat(tasks("web")).extracting(task -> task.getStatus().getState()).containsExactly(TaskState.RUNNING);
    assertThat(tasks("db").getFirst().getStatus().getErr()).contains(VolumeBackup.id("data"), "cannot be parsed");
    assertThat(view().find(Index.UNREADABLE_RESOURCE, Index.UNREADABLE)).hasSameSizeAs(damaged);
    assertThat(view().find(Index.UNREADABLE_SECRET, Index.UNREADABLE)).hasSameSizeAs(secrets);
    assertThat(String.join("\n", lines)).contains(secrets).contains(damaged.stream().map(Resource::getId).toList());

    cluster.leader().flatMap(SimulatedManager::store).orElseThrow().update(tx -> {
      damaged.forEach(record -> Records.delete(tx, Table.RESOURCE, record.getId()));
      return true;
    });
    advance(90);
    assertThat(tasks("db")).extracting(task -> task.getStatus().getState()).containsExactly(TaskState.RUNNING);
    assertThat(view().get(Table.RESOURCE, VolumeBackup.id("data")).flatMap(VolumeBackup::of)).isPresent();
  }

  @Test
  void deliveryWaitsForRetryAfter() {
    refusal = Optional.of(new DeliveryError("429", Duration.ofMinutes(10)));
    create("web", spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.a==b"));
    advance(600);
    assertThat(tries).hasSize(1);
    advance(600);
    assertThat(tries).hasSize(2);
  }

  @Test
  void receiverThatWasDownGetsEverythingInOrder() {
    refusal = Optional.of(new DeliveryError("down"));
    int services = 150;
    for (int number = 0; number < services; number++) {
      create("s" + number, spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.labels.a==b"));
    }
    advance(1800);
    update("s0", spec -> spec.getTaskBuilder().clearPlacement());
    electAnother(1800);
    assertThat(tries).hasSizeBetween(10, 30);
    assertThat(Webhook.state(view().get(Table.SECRET, Webhook.STATE)).getError()).isEqualTo("down");

    refusal = Optional.empty();
    advance(600);
    assertThat(lines).hasSize(services + 1).doesNotHaveDuplicates().filteredOn(line -> line.matches(".*service s0(:.*)?"))
        .satisfiesExactly(began -> assertThat(began).contains("pending, 0 of 1 running: node.labels.a==b: no suitable node"),
            ended -> assertThat(ended).isEqualTo("Resolved: service s0"));
    assertThat(tries).allMatch(length -> length < 1990, "fits into a message of Discord");
    assertThat(Webhook.state(view().get(Table.SECRET, Webhook.STATE)).getError()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobFailsAtItsLimitWhichNoElectionExtends(boolean global) {
    setBehavior(HANGING);
    create("import", spec -> {
      spec.getAnnotationsBuilder().putLabels(TimeLimit.LABEL, "10m");
      var _ = global ? spec.getGlobalJobBuilder() : spec.getReplicatedJobBuilder().setMaxConcurrent(2).setTotalCompletions(5);
    });
    advance(5);
    for (int round = 0; round < 5; round++) {
      electAnother(118);
    }
    assertThat(tasks("import")).extracting(task -> task.getStatus().getState())
        .containsExactly(TaskState.RUNNING, TaskState.RUNNING);

    advance(15);
    assertThat(cluster.workers()).allSatisfy(worker -> assertThat(worker.machine().running()).isEmpty());
    electAnother(600);
    assertThat(tasks("import")).extracting(task -> task.getStatus().getState() + " " + task.getStatus().getErr())
        .containsExactly("FAILED timed out after 10m", "FAILED timed out after 10m");
    assertThat(lines).containsExactly("Problem: service import: failed: timed out after 10m");

    setBehavior(TaskBehavior.CALM);
    update("import", spec -> spec.getTaskBuilder().setForceUpdate(1));
    advance(1200);
    assertThat(tasks("import")).extracting(task -> task.getStatus().getState()).containsOnly(TaskState.COMPLETE);
    assertThat(service("import").hasLimitedRun()).isFalse();
    assertThat(lines).hasSize(2).last().isEqualTo("Resolved: service import");
  }

  @Test
  void timeoutUnblocksScheduleAfterHungRun() {
    setBehavior(HANGING);
    create("report", spec -> {
      spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(2);
      spec.getAnnotationsBuilder().putLabels(Schedule.LABEL, "@every 10m");
    });
    advance(3100);
    String hanging = tasks("report").getFirst().getId();
    assertThat(tasks("report")).hasSize(1);

    setBehavior(TaskBehavior.CALM);
    update("report", spec -> spec.getAnnotationsBuilder().putLabels(TimeLimit.LABEL, "1m"));
    advance(700);
    assertThat(tasks("report")).extracting(task -> task.getId().equals(hanging) + " " + task.getStatus().getState())
        .containsExactlyInAnyOrder("true FAILED", "false COMPLETE", "false COMPLETE");
  }

  @Test
  void abandonedOneOffCommandsAreRemovedWithoutAlertUnderAnyLeader() {
    setBehavior(CRASHING);
    for (String role : List.of("worker", "none")) {
      create("web-run-" + role, spec -> {
        spec.getAnnotationsBuilder().putLabels(OneOff.LABEL, "web");
        spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
        spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
        spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==" + role);
      });
    }
    advance(5);
    electAnother(95);
    assertThat(view().all(Table.SERVICE)).containsExactly(service("web-run-none"));
    assertThat(status("web-run-none").getLevel()).isEqualTo(ObjectStatus.Level.IDLE);
    advance(100);
    assertThat(view().all(Table.SERVICE)).isEmpty();
    assertThat(view().all(Table.TASK)).isEmpty();
    assertThat(lines).isEmpty();
  }
}
