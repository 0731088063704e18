package io.swarmd.controlapi.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.StringValue;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.Version;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceHistoryTest {

  private static final Instant START = Instant.parse("2026-12-01T10:00:00Z");

  private Service service = Service.newBuilder().setId("s1").setSpec(image("web:1")).build();
  private Optional<Resource> stored = Optional.empty();
  private int changes;

  @Test
  void aNewServiceHasOneVersionAndNoResource() {
    assertThat(images()).containsExactly("1 web:1");
  }

  @Test
  void specChangeCreatesVersionWithTimeAndOutcome() {
    change(image("web:2"));
    ends(UpdateState.COMPLETED, "update completed");
    change(image("web:3"));
    ends(UpdateState.PAUSED, "update paused due to failure");
    change(image("web:4"));

    List<ServiceVersion> versions = ServiceHistory.of(service, stored);
    assertThat(images()).containsExactly("1 web:1", "2 web:2", "3 web:3", "4 web:4");
    assertThat(versions.get(1).getUpdate().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(versions.get(2).getUpdate().getMessage()).isEqualTo("update paused due to failure");
    assertThat(versions.get(3).hasUpdate()).isFalse();
    assertThat(versions.get(3).getSince()).isEqualTo(WireTime.timestamp(START.plusSeconds(3)));
  }

  @Test
  void scalingForcingAndStoppingCreateNoVersion() {
    ServiceSpec.Builder more = image("web:1").toBuilder();
    more.getReplicatedBuilder().setReplicas(9);
    more.getTaskBuilder().setForceUpdate(4);
    more.getAnnotationsBuilder().putLabels("swarmd.stopped", "true");

    change(more.build());

    assertThat(stored).isEmpty();
    assertThat(images()).containsExactly("1 web:1");
  }

  /** Scaling clears the service's update status. */
  @Test
  void theOutcomeOutlivesScalingAndIsWrittenOnce() {
    change(image("web:2"));
    ends(UpdateState.PAUSED, "update paused due to failure");
    ServiceSpec.Builder more = image("web:2").toBuilder();
    more.getReplicatedBuilder().setReplicas(9);
    change(more.build());
    Optional<Resource> afterScaling = stored;
    more.getReplicatedBuilder().setReplicas(10);

    assertThat(change(more.build())).isFalse();
    assertThat(stored).isEqualTo(afterScaling);
    assertThat(ServiceHistory.of(service, stored).getLast().getUpdate().getMessage()).isEqualTo("update paused due to failure");
  }

  @Test
  void automaticRollbackRecordsReason() {
    change(image("web:2"));
    Service back = service.toBuilder().setSpec(service.getPreviousSpec()).clearPreviousSpec()
        .setUpdateStatus(status(UpdateState.ROLLBACK_STARTED, "update rolled back due to failure")).build();
    stored = ServiceHistory.changed(service, back, stored, START);
    service = back;

    assertThat(images()).containsExactly("1 web:1", "2 web:2", "3 web:1");
    assertThat(ServiceHistory.of(service, stored).get(1).getUpdate().getMessage()).isEqualTo("update rolled back due to failure");
  }

  @Test
  void legacyServicesStartWithPreviousSpec() {
    service = service.toBuilder().setPreviousSpec(image("web:0")).build();

    assertThat(images()).containsExactly("1 web:0", "2 web:1");
    change(image("web:2"));
    assertThat(images()).containsExactly("1 web:0", "2 web:1", "3 web:2");
  }

  @Test
  void evictsOldestAndContinuesNumbering() {
    for (int number = 2; number <= 20; number++) {
      change(image("web:" + number));
    }
    assertThat(images()).hasSize(ServiceHistory.MAX_VERSIONS + 1).startsWith("10 web:10").endsWith("20 web:20");
  }

  @Test
  void keepsFewerLargeSpecs() {
    for (int number = 2; number <= 8; number++) {
      ServiceSpec.Builder large = image("web:" + number).toBuilder();
      large.getTaskBuilder().getContainerBuilder().addEnv("A=" + "x".repeat(ServiceHistory.MAX_BYTES / 3));
      change(large.build());
    }
    assertThat(images()).containsExactly("6 web:6", "7 web:7", "8 web:8");
    assertThat(stored.orElseThrow().getSerializedSize()).isLessThan(ServiceHistory.MAX_BYTES + 200);
  }

  @Test
  void credentialsAreNotStoredAndSurviveRollback() {
    ServiceSpec.Builder first = image("web:1").toBuilder();
    first.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth("old-password");
    service = service.toBuilder().setSpec(first).build();
    ServiceSpec.Builder second = image("web:2").toBuilder();
    second.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth("new-password");
    second.getReplicatedBuilder().setReplicas(7);
    second.getAnnotationsBuilder().putLabels("swarmd.stopped", "true");
    change(second.build());

    assertThat(stored.orElseThrow().toString()).contains("web:1").doesNotContain("password");
    ServiceSpec back = ServiceHistory.rollbackSpec(service.getSpec(), ServiceHistory.of(service, stored).getFirst().getSpec());
    second.getTaskBuilder().getContainerBuilder().setImage("web:1");
    assertThat(back).isEqualTo(second.build());
  }

  @Test
  void unreadableHistoryIsAnErrorAndIsNotReplaced() {
    change(image("web:2"));
    stored = Optional.of(stored.orElseThrow().toBuilder().setPayload(Any.pack(StringValue.of("x"))).build());

    assertThatThrownBy(this::images).isInstanceOf(UnreadableRecordException.class);
    assertThat(change(image("web:3"))).isFalse();
  }

  @Test
  void statusAdvisesTheLastGoodVersionAfterAnyNumberOfBadOnes() {
    change(image("bad:0"));
    ends(UpdateState.PAUSED, "update paused due to failure");
    assertThat(serviceStatus().getNextStep()).isEqualTo("undo the last update: swarmctl service rollback web");

    for (int bad = 1; bad < 2 * ServiceHistory.MAX_VERSIONS; bad++) {
      change(image("bad:" + bad));
      ends(UpdateState.PAUSED, "update paused due to failure");

      assertThat(serviceStatus().getNextStep()).endsWith("swarmctl service rollback --to 1 web");
      assertThat(serviceStatus().getRollbackTo()).isEqualTo(1);
    }
    assertThat(images()).hasSize(ServiceHistory.MAX_VERSIONS + 1).startsWith("1 web:1");
  }

  @Test
  void interruptedRollbackLeavesItsVersionGood() {
    change(image("web:2"));
    ends(UpdateState.PAUSED, "update paused due to failure");
    change(image("web:1"));
    ends(UpdateState.ROLLBACK_STARTED, "update rolled back due to failure");
    change(image("web:3"));

    assertThat(ServiceHistory.of(service, stored).getLast().getLastGood()).isEqualTo(3);
  }

  /** Returns whether the resource was written. */
  private boolean change(ServiceSpec spec) {
    Service after = SpecChange.requested(service, spec, Version.getDefaultInstance()).build();
    Optional<Resource> next = ServiceHistory.changed(service, after, stored, START.plusSeconds(++changes));
    stored = next.or(() -> stored);
    service = after;
    return next.isPresent();
  }

  private void ends(UpdateState state, String message) {
    service = service.toBuilder().setUpdateStatus(status(state, message)).build();
  }

  private static UpdateStatus status(UpdateState state, String message) {
    return UpdateStatus.newBuilder().setState(state).setMessage(message).build();
  }

  private List<String> images() {
    return ServiceHistory.of(service, stored).stream()
        .map(version -> version.getNumber() + " " + version.getSpec().getTask().getContainer().getImage()).toList();
  }

  private static ServiceSpec image(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private ObjectStatus serviceStatus() {
    Task.Builder running = Task.newBuilder().setSlot(1).setDesiredState(TaskState.RUNNING);
    return ServiceStatuses.of(
        new ServiceStatuses.Input(service, List.of(running.build()), Optional.empty(), stored, NodeFacts.of(List.of())),
        Optional.empty(), new StatusClock(Instant.EPOCH));
  }
}
