package io.swarmd.orchestrator.slot;

import static io.swarmd.orchestrator.TestObjects.asking;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.restart;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.task;
import static io.swarmd.orchestrator.TestObjects.updated;
import static io.swarmd.orchestrator.TestObjects.withConstraint;
import static io.swarmd.orchestrator.TestObjects.withEndpoint;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static io.swarmd.orchestrator.TestObjects.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec.PullOptions;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.port.HostAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskDriftTest {

  static final Service SERVICE = replicated("s", 1);
  static final Task TASK = running(SERVICE, "t", 1, "n1");

  static boolean dirty(Service service, Task task) {
    return new TaskDrift(service, id -> id.equals("n1") ? Optional.of(node("n1")) : Optional.empty()).dirty(task);
  }

  @Test
  void equalSpecVersionsAreCleanWhateverElseDiffers() {
    Service other = withImage(SERVICE, "image:2").toBuilder().setSpecVersion(SERVICE.getSpecVersion()).build();
    assertThat(dirty(other, TASK)).isFalse();
  }

  @Test
  void imageRestartDelayAndForceUpdateMakeDirty() {
    assertThat(dirty(withImage(SERVICE, "image:2"), TASK)).isTrue();
    assertThat(dirty(asking(SERVICE, SERVICE.getSpec().getTask().toBuilder().setForceUpdate(1)), TASK)).isTrue();
    assertThat(dirty(asking(SERVICE, SERVICE.getSpec().getTask().toBuilder()
        .setRestart(restart(RestartCondition.ANY, Duration.ofSeconds(1)))), TASK)).isTrue();
  }

  @Test
  void nameLabelsAndReplicasDoNotMakeDirty() {
    assertThat(dirty(withReplicas(SERVICE, 9), TASK)).isFalse();
    assertThat(dirty(updated(SERVICE, SERVICE.getSpec().toBuilder()
        .setAnnotations(Annotations.newBuilder().setName("name-s").putLabels("a", "b"))), TASK)).isFalse();
  }

  /** The port must be closed on the old address, and opened on the new one. */
  @Test
  void anotherAddressForPublishedPortsMakesDirty() {
    Service published = updated(SERVICE, SERVICE.getSpec().toBuilder()
        .setEndpoint(EndpointSpec.newBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080))));
    Task task = running(published, "t", 1, "n1");
    assertThat(dirty(withHostIp(published, "127.0.0.1"), task)).isTrue();
    assertThat(dirty(withHostIp(SERVICE, "127.0.0.1"), TASK)).as("without ports").isFalse();
    Service all = withHostIp(published, "127.0.0.1");
    assertThat(dirty(withHostIp(all, "127.0.0.1:8080:80"), running(all, "t", 1, "n1"))).as("in other words").isFalse();
  }

  private static Service withHostIp(Service service, String value) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, value);
    return updated(service, spec);
  }

  @ParameterizedTest
  @Tag("compose-files-22")
  @CsvSource({"swarmd.shm-size, 64m, true", "swarmd.privileged, true, true", "swarmd.privileged, false, false",
      "swarmd.avoid, spot, false", "com.example.shm-size, 64m, false"})
  void onlyLabelsThatChangeTheContainerMakeDirty(String label, String value, boolean dirty) {
    ServiceSpec.Builder spec = SERVICE.getSpec().toBuilder();
    spec.getAnnotationsBuilder().putLabels(label, value);
    Service labelled = updated(SERVICE, spec);
    assertThat(dirty(labelled, TASK)).isEqualTo(dirty);
    assertThat(dirty(updated(labelled, SERVICE.getSpec().toBuilder()), running(labelled, "t", 1, "n1"))).isEqualTo(dirty);
  }

  /** Also when the placement changes at the same time (orchestration sheet, section 4). */
  @Test
  void theEndpointCountsWhereThePlacementChangesToo() {
    Service placed = withConstraint(SERVICE, "node.hostname != elsewhere");
    assertThat(dirty(placed, TASK)).isFalse();
    assertThat(dirty(withEndpoint(placed, ResolutionMode.DNSRR), TASK)).isTrue();
  }

  @Test
  void theEndpointCountsWhenTheTaskHasOne() {
    Service other = withEndpoint(SERVICE, ResolutionMode.DNSRR);
    assertThat(dirty(other, TASK)).isTrue();
    assertThat(dirty(other, TASK.toBuilder().clearEndpoint().build())).isFalse();
  }

  @Test
  @Tag("orchestration-60")
  @Tag("orchestration-61")
  void otherPlacementIsCleanWhereTheNodeStillFits() {
    Service fits = withConstraint(SERVICE, "node.id == n1");
    assertThat(dirty(fits, TASK)).isFalse();
    assertThat(dirty(withConstraint(SERVICE, "node.id != n1"), TASK)).isTrue();
    assertThat(dirty(withConstraint(SERVICE, "not a constraint"), TASK)).isFalse();
    assertThat(dirty(fits, task(SERVICE, "t", 1, "", TaskState.RUNNING, TaskState.PENDING))).isTrue();
    assertThat(dirty(withImage(fits, "image:2"), TASK)).isTrue();
  }

  @Test
  @Tag("orchestration-59")
  void newCredentialsAloneLeaveAPulledImageAlone() {
    TaskSpec.Builder spec = SERVICE.getSpec().getTask().toBuilder();
    spec.getContainerBuilder().setPullOptions(PullOptions.newBuilder().setRegistryAuth("new"));
    Service credentials = asking(SERVICE, spec);

    assertThat(dirty(credentials, TASK)).isFalse();
    assertThat(dirty(credentials, task(SERVICE, "t", 1, "n1", TaskState.RUNNING, TaskState.PREPARING))).isTrue();
    assertThat(dirty(credentials, task(SERVICE, "t", 1, "n1", TaskState.SHUTDOWN, TaskState.REJECTED))).isTrue();
    assertThat(dirty(withImage(credentials, "image:2"), TASK)).isTrue();
  }

  @Test
  void aSlotIsDirtyWithSeveralTasksOrOneDirty() {
    TaskDrift drift = new TaskDrift(SERVICE, id -> Optional.empty());
    assertThat(drift.dirty(List.of(TASK))).isFalse();
    assertThat(drift.dirty(List.of(TASK, TASK))).isTrue();
    assertThat(drift.dirty(List.of())).isFalse();
  }
}
