package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.status.NextStep;
import io.swarmd.simulation.machine.SimulatedMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What managers make of crash loops and of the conditions that nodes report. */
@Tag("longer")
class NodePressureTest extends MonitoredSwarm {

  private static final Rights MEMBER =
      new Rights(Optional.empty(), false, false, false, List.of(Team.newBuilder().setName("shop").build()));

  private int starts;

  private void exitAfter(int seconds, int code) {
    cluster.workers().forEach(worker -> worker.machine().exitWhen(_ -> {
      starts++;
      return Optional.of(new SimulatedMachine.Exit(Duration.ofSeconds(seconds), code));
    }));
  }

  private void report(Consumer<NodeDescription.Builder> change) {
    NodeDescription.Builder node = swarmd("w1").toBuilder();
    change.accept(node);
    cluster.workers().getFirst().changeHardware(node.build());
    advance(60);
  }

  @ParameterizedTest
  @CsvSource({"5, 1, 3, 20, 24", "6, 1, 3, 140, 172", "5, 1, 0, 160, 201", "5, 62, 3, 17, 18"})
  void onlyEarlyFailuresWithTheDefaultDelayBackOff(int delay, int lifetime, int code, int minStarts, int maxStarts) {
    exitAfter(lifetime, code);
    create("web", spec -> spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.ANY)
        .getDelayBuilder().setSeconds(delay));
    for (int round = 0; round < 6; round++) {
      electAnother(200);
    }
    assertThat(starts).isBetween(minStarts, maxStarts);
  }

  @Test
  void aForcedUpdateEndsTheBackoff() {
    exitAfter(1, 3);
    create("web", _ -> { });
    advance(500);
    assertThat(status("web").getReason()).startsWith("restarts wait 2m").endsWith("; exit code 3");
    starts = 0;
    update("web", spec -> spec.getTaskBuilder().setForceUpdate(1));
    advance(20);
    assertThat(starts).isGreaterThan(1);
  }

  @Test
  void alertsNameTheCulpritOnceAndTeamsDoNotSeeIt() {
    create("leak", _ -> { });
    for (long mib : List.of(100L, 170L)) {
      report(node -> node.addConditionsBuilder().setCode(NodeCondition.Code.OUT_OF_MEMORY).addConsumersBuilder()
          .setServiceId(service("leak").getId()).setBytes(mib << 20));
    }
    assertThat(status("w1").getReason()).isEqualTo("ran out of memory; leak uses 170 MiB, unreserved");
    assertThat(lines).containsExactly("Problem: node w1: ran out of memory; largest consumer: leak");
    assertThat(new StatusBoard(List.of()).list(view(), MEMBER, List.of(), environment.now()).toString())
        .contains("another service uses 170 MiB").doesNotContain("leak");
  }

  @ParameterizedTest
  @ValueSource(strings = {DiskLabels.USED, DiskLabels.VOLUMES_USED})
  void theEnginesOwnDiskAlertsBeforeItIsFull(String label) {
    report(node -> node.getEngineBuilder().putLabels(label, "85%"));
    assertThat(lines).containsExactly("Problem: node w1: is low on disk space: the disk of its Engine is 85% full");
  }

  @Test
  void aPendingDatabaseIsListedUnderItsFullDisk() {
    create("db", spec -> {
      spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1");
      spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data").setTarget("/d");
    });
    advance(10);
    report(node -> node.getEngineBuilder().putLabels(DiskLabels.FULL, "no space left at /"));
    update("db", spec -> spec.getTaskBuilder().getContainerBuilder().addEnv("QUIET=1"));
    advance(30);
    assertThat(statuses()).filteredOn(status -> status.getCause().equals("node w1")).extracting(ObjectStatus::getName)
        .containsExactly("w1", "db");
    assertThat(status("db").getNextStep()).isEqualTo(NextStep.FREE_DISK_SPACE.text("w1"));
    report(_ -> { });
    assertThat(status("db").getState()).isEqualTo("Running");
    assertThat(tasks("db")).extracting(Task::getNodeId).containsOnly("w1");
  }
}
