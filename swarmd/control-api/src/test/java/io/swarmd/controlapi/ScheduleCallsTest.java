package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Labels that say when a service runs. */
class ScheduleCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ServiceSpec.Builder job(String schedule) {
    ServiceSpec.Builder spec = ControlFixture.spec("backup");
    spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    spec.getAnnotationsBuilder().putLabels("swarmd.schedule", schedule);
    return spec;
  }

  private static UpdateServiceRequest update(Service stored, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = stored.getSpec().toBuilder();
    change.accept(spec);
    return UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).build();
  }

  private Service updated(Service stored, Consumer<ServiceSpec.Builder> change) {
    return control.call(stub -> stub.updateService(update(stored, change))).getService();
  }

  @ParameterizedTest
  @Tag("automation-9")
  @CsvSource(delimiter = '|', textBlock = """
      swarmd.schedule         | 60 * * * * | label swarmd.schedule: '60' is not in the minutes, 0 to 59
      swarmd.schedule.zone    | Berlin     | label swarmd.schedule: 'Berlin' is not a time zone: write one such as Europe/Berlin or UTC
      swarmd.schedule.overlap | allow      | label swarmd.schedule: 'allow' is neither skip nor replace
      swarmd.schedule.late    | soon       | label swarmd.schedule: 'soon' is not a duration: write one such as 90s, 10m or 1h30m
      swarmd.stopped          | yes        | label swarmd.stopped: 'yes' is neither true nor false
      """)
  void rejectsInvalidLabelWithReason(String label, String value, String reason) {
    Service stored = control.create(job("@daily"));
    ServiceSpec.Builder wrong = job("@daily");
    wrong.getAnnotationsBuilder().setName("other").putLabels(label, value);
    control.refused(Code.INVALID_ARGUMENT, reason,
        stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(wrong).build()));
    control.refused(Code.INVALID_ARGUMENT, reason,
        stub -> stub.updateService(update(stored, spec -> spec.getAnnotationsBuilder().putLabels(label, value))));
  }

  @Test
  void rejectsZoneWithoutSchedule() {
    ServiceSpec.Builder spec = ControlFixture.spec("web");
    spec.getAnnotationsBuilder().putLabels("swarmd.schedule.zone", "UTC");
    control.refused(Code.INVALID_ARGUMENT,
        "label swarmd.schedule.zone: there is no label swarmd.schedule with the times, such as '0 3 * * *'",
        stub -> stub.createService(CreateServiceRequest.newBuilder().setSpec(spec).build()));
  }

  @Test
  void rollbackSkipsStopAndServiceStaysStopped() {
    Service first = control.create(ControlFixture.spec("web"));
    Service second = updated(first, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("image:2"));
    Service stopped = updated(second, spec -> spec.getAnnotationsBuilder().putLabels("swarmd.stopped", "true"));
    Service back = control.call(stub -> stub.updateService(update(stopped, spec -> { }).toBuilder()
        .setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build())).getService();
    assertThat(back.getSpec().getTask()).isEqualTo(first.getSpec().getTask());
    assertThat(back.getSpec().getAnnotations().getLabelsMap()).containsEntry("swarmd.stopped", "true");
    Service started = updated(back, spec -> spec.getAnnotationsBuilder().removeLabels("swarmd.stopped"));
    assertThat(started.getPreviousSpec().getTask()).isEqualTo(second.getSpec().getTask());
  }

  @Test
  @Tag("automation-13")
  void anUpdateBeginsNoRunWhileThereIsASchedule() {
    Service job = control.create(job("@daily"));
    assertThat(job.getJobStatus().hasLastExecution()).isFalse();
    Service changed = updated(job, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("other"));
    assertThat(changed.getJobStatus()).isEqualTo(job.getJobStatus());
    Service plain = updated(changed, spec -> spec.getAnnotationsBuilder().removeLabels("swarmd.schedule"));
    assertThat(plain.getJobStatus().getJobIteration().getIndex()).isEqualTo(1);
    assertThat(plain.getJobStatus().hasLastExecution()).isTrue();
  }
}
