package io.swarmd.swarmctl.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.swarmctl.command.Output;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReportFiltersTest {

  private final TextFilter texts = new TextFilter();

  @ParameterizedTest
  @ValueSource(strings = {"hunter2", "4711", "https://admin:secret@registry/image", "password=secret", "\"the secret\"", "пароль",
      "SWMTKN-1-3pu6hszjas19xyp7ghgosyx9k-1awxwuwd3z9j1z3puu7rcgdbx", "1awxwuwd3z9j1z3puu7rcgdbx", "203.0.113.9", "db:secret"})
  void hidesValuesThatNoObjectHas(String value) {
    texts.allow("db");
    assertThat(texts.filter("cannot start db.1: " + value + " (137), " + value)).isEqualTo("cannot start db.1: #1 (137), #1");
  }

  @Test
  void keepsTheFrameOfALogLine() {
    texts.allow("198.51.100.2");
    String frame = "time=\"2027-01-01T04:00:00.120Z\" level=warn ";
    assertThat(texts.filterLine(frame + "msg=\"cannot reach 198.51.100.2:2377\" error=\"no \\\"secret\\\"\" module=agent"))
        .isEqualTo(frame + "cannot reach 198.51.100.2:2377: no #1 module=agent");
  }

  @Test
  void hidesOrdinaryWordsThatAreValues() {
    Task.Builder task = Task.newBuilder();
    task.getSpecBuilder().getContainerBuilder().addEnv("A=secret").addEnv("B=leader quorum").addArgs("--pin=731");
    task.getStatusBuilder().setErr("cannot use secret, leader quorum or 731");
    FieldFilter fields = new FieldFilter(texts);
    fields.learn(task.build());
    assertThat(Output.jsonLine(fields.filter(task.build()))).contains("cannot use #1, #2 #3 or #4")
        .doesNotContain("secret", "leader", "731");
  }
}
