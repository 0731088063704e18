package io.swarmd.model.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.TaskCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExecJobTest {

  private static ServiceSpec.Builder spec(String... settings) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage("postgres").putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.tidy.schedule", "@hourly").putLabels("ofelia.job-exec.tidy.command", "date");
    for (int i = 0; i < settings.length; i += 2) {
      spec.getTaskBuilder().getContainerBuilder().putLabels("ofelia.job-exec.tidy." + settings[i], settings[i + 1]);
    }
    return spec;
  }

  @ParameterizedTest
  @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
      touch   /tmp/a           ; touch,/tmp/a
      sh -c 'echo "a b" > c'   ; sh,-c,echo "a b" > c
      sh -c "echo \\"a\\""     ; sh,-c,echo "a"
      echo a\\ b '' c          ; echo,a b,,c
      echo --name="a b"        ; echo,--name="a,b"
      echo {"a": [1, 2]} b     ; echo,{"a": [1, 2]},b
      echo a > b c             ; echo,a,> b c
      """)
  void commandsAreSplitAsOfeliaDoes(String command, String words) {
    assertThat(String.join(",", ExecJob.of(spec("command", command).build()).getFirst().command().getWordsList()))
        .isEqualTo(words);
  }

  @Test
  void containerLabelsOverrideServiceLabels() {
    ServiceSpec.Builder spec = spec("User", "www", "tty", "1", "environment", "[\"A=1\", \"B=2 3\"]");
    spec.getAnnotationsBuilder().putLabels("ofelia.job-exec.tidy.command", "other")
        .putLabels("ofelia.job-exec.tidy.workdir", "/srv").putLabels("ofelia.job-exec.tidy.no-overlap", "true");
    ExecJob job = ExecJob.of(spec.build()).getFirst();
    assertThat(job.command()).isEqualTo(TaskCommand.newBuilder().addWords("date").setUser("www").setTerminal(true)
        .addEnvironment("A=1").addEnvironment("B=2 3").setDirectory("/srv").build());
    assertThat(job.noOverlap()).isTrue();
    assertThat(ExecJob.warnings(spec.build())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
      schedule    | 60 * * * * | schedule: '60' is not in the minutes, 0 to 59
      command     | ~ ~        | command is missing
      command     | ''         | command names no program
      no-overlap  | yes        | no-overlap: 'yes' is neither true nor false
      environment | [A=1       | environment: write NAME=VALUE, or a list such as ["A=1", "B=2"]
      environment | [1]        | environment: write NAME=VALUE, or a list such as ["A=1", "B=2"]
      """)
  void aJobThatCannotBeReadGivesAWarning(String key, String value, String reason) {
    ServiceSpec spec = spec(key, value).build();
    assertThat(ExecJob.of(spec)).isEmpty();
    assertThat(ExecJob.warnings(spec)).containsExactly("label ofelia.job-exec.tidy." + reason + "; the job never runs");
  }

  @Test
  void anUnknownLabelIsNamedAndTheJobRuns() {
    ServiceSpec spec = spec("save-folder", "/logs").build();
    assertThat(ExecJob.of(spec)).hasSize(1);
    assertThat(ExecJob.warnings(spec)).containsExactly("label ofelia.job-exec.tidy.save-folder is ignored");
  }

  @Test
  void nothingRunsUnlessEnabledNorInOfeliaItself() {
    ServiceSpec.Builder off = spec();
    off.getTaskBuilder().getContainerBuilder().removeLabels("ofelia.enabled");
    assertThat(ExecJob.of(off.build())).isEmpty();
    ServiceSpec.Builder helper = spec();
    helper.getTaskBuilder().getContainerBuilder().setImage("mcuadros/ofelia:0.3");
    assertThat(ExecJob.of(helper.build())).isEmpty();
  }
}
