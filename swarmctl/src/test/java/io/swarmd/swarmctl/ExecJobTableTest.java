package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.model.schedule.ExecRuns;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExecJobTableTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "inspect"})
  void theLastRunAndTheNextAreShown(String command) {
    Service.Builder db = Service.newBuilder().setId("s1");
    db.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    db.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.tidy.schedule", "0 3 * * *").putLabels("ofelia.job-exec.tidy.command", "tidy")
        .putLabels("ofelia.job-exec.wrong.command", "date");
    line.control.services.add(db.build());
    line.control.resources.add(ExecRuns.with(List.of(ScheduledCommand.newBuilder().setName("tidy").setTask("db.1.t1")
        .setStarted(line.ago(Duration.ofHours(2)))
        .setEnd(CommandEnd.newBuilder().setExitCode(3).setOutput("disk \033[2Jfull\n"))
        .build()), "s1", Optional.empty()));
    assertThat(line.shows("service", command, "db"))
        .containsPattern("db +tidy +2 hours ago +db.1.t1 +[0-9-]+T03:00Z +exit code 3")
        .contains("The output of tidy in db ended with:\n  disk \\u001b[2Jfull\n")
        .contains("label ofelia.job-exec.wrong.schedule is missing; the job never runs");
  }
}
