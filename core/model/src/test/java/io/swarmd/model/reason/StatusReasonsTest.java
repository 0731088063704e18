package io.swarmd.model.reason;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateStatus;
import io.swarmd.model.reason.RunningMessage.Phase;
import io.swarmd.model.visibility.VisibleFields;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusReasonsTest {

  @Test
  void fieldsDecideWhateverTheTextSays() {
    for (TaskReason reason : List.of(TaskReason.other("waits for db: out of memory"),
        new TaskReason(ReasonCode.WAITING, "reworded").blockedByService("db"))) {
      assertThat(TaskReason.of(reason.writeTo(TaskStatus.newBuilder()).build())).isEqualTo(reason);
    }
  }

  @Test
  void fieldsThatAnOlderReleaseCopiedAreIgnored() {
    TaskStatus.Builder task = TaskReason.waitsFor("db: 0 of 1 healthy").blockedByService("db").writeTo(TaskStatus.newBuilder());
    new RunningMessage(Phase.EXITED, 0, TaskReason.NONE).writeTo(task);
    UpdateStatus.Builder update = UpdateReason.failed("errors").writeTo(UpdateStatus.newBuilder(), "update paused");

    assertThat(TaskReason.of(task.clearErr().build())).isEqualTo(TaskReason.NONE);
    assertThat(TaskReason.of(task.setErr("task: non-zero exit (1)").build()).code()).isEqualTo(ReasonCode.TASK_EXITED);
    assertThat(RunningMessage.of(task.setMessage("not serving: restarting").build()).phase()).isEqualTo(Phase.RESTARTING);
    assertThat(UpdateReason.of(update.setMessage("update in progress").build())).isEqualTo(UpdateReason.NONE);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      waits for db: 0 of 1 healthy, the last one failed: out of memory | WAITING | db | ''
      waits for node w1, which is down: it may still run | WAITING | '' | w1
      waits for w1, which has its data: insufficient resources | NO_RESOURCES | '' | w1
      waits for its data: it is empty | WRONG_DATA | '' | ''
      task: non-zero exit (137): dockerexec: unhealthy container: out of memory | UNHEALTHY | '' | ''
      no suitable node (scheduling constraints not satisfied on 1 node) | CONSTRAINTS_UNMET | '' | ''
      No such image: web | OTHER | '' | ''
      """)
  void errorsOfOlderReleasesAreParsed(String error, ReasonCode code, String service, String node) {
    TaskReason reason = TaskReason.of(TaskStatus.newBuilder().setErr(error).build());

    assertThat(reason.code()).isEqualTo(code);
    assertThat(reason.blocker().getService()).isEqualTo(service);
    assertThat(reason.blocker().getNode()).isEqualTo(node);
  }

  @Test
  void textsAloneStillCarryTheFields() {
    UpdateReason failure = new UpdateReason(ReasonCode.TASK_FAILED, "t1", "failure or early termination of task t1: due to x");
    RunningMessage running = new RunningMessage(Phase.RESTARTING, 3, new TaskReason(ReasonCode.OUT_OF_MEMORY, "out of memory"));

    assertThat(UpdateReason.of(failure.writeTo(UpdateStatus.newBuilder(), "paused").clearReason().build())).isEqualTo(failure);
    assertThat(RunningMessage.of(running.writeTo(TaskStatus.newBuilder()).clearActivity().build())).isEqualTo(running);
  }

  @Test
  void viewersGetTheFieldsWithoutOutput() {
    UpdateReason failure = new UpdateReason(ReasonCode.TASK_FAILED, "t1", "unhealthy container: password");
    RunningMessage running = new RunningMessage(Phase.SERVING, 1, TaskReason.other(failure.failure()));

    assertThat(UpdateReason.of(VisibleFields.forViewers(failure.writeTo(UpdateStatus.newBuilder(), "paused").build())))
        .isEqualTo(new UpdateReason(ReasonCode.TASK_FAILED, "t1", "unhealthy container"));
    assertThat(VisibleFields.forViewers(running.writeTo(TaskStatus.newBuilder()).build()).toString()).doesNotContain("password");
  }
}
