package io.swarmd.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParameterException;

@Tag("longer")
class CompareTest {

  @Test
  void everyRowIsMeasuredByOneSubject() {
    List<Row> measured = Subject.ALL.stream().flatMap(subject -> subject.rows().stream()).toList();

    assertThat(measured).containsExactlyInAnyOrder(Row.values());
  }

  @Test
  void millionTasksAreMeasuredOnlyOnRequest() {
    assertThat(Compare.wanted(Set.of(), false)).contains(Row.START, Row.NODE_LS).noneMatch(Row::isMillionRow);
    assertThat(Compare.wanted(Set.of(), true)).contains(Row.START, Row.MILLION_UP).noneMatch(Row::isTeamsRow);
    assertThat(Compare.wanted(Set.of(Row.START), false)).containsExactly(Row.START);
    assertThat(Compare.wanted(Set.of(Row.MILLION_UP), false)).containsExactly(Row.MILLION_UP);
  }

  @Test
  void directoryWithoutProgramIsRejected(@TempDir Path empty) {
    assertThat(Compare.commandLine().execute("--engine", empty.toString())).isEqualTo(2);
    assertThat(Compare.commandLine().execute("--swarmd", empty.toString())).isEqualTo(2);
  }

  @Test
  void unknownRowIsReported() {
    assertThatThrownBy(() -> Compare.commandLine().parseArgs("--only", "start,fast"))
        .isInstanceOf(ParameterException.class).hasMessageContaining("there is no row 'fast'");
  }
}
