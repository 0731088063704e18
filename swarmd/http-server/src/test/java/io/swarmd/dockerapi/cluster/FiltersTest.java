package io.swarmd.dockerapi.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.TaskState;
import io.swarmd.dockerapi.http.Failure;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FiltersTest {

  private static List<TaskState> states(String... words) {
    return new Filters(Map.of("desired-state", List.of(words))).choices("desired-state", TaskState.class);
  }

  @Test
  void statesMatchInAnyCase() {
    Arrays.stream(TaskState.values()).filter(state -> state != TaskState.UNRECOGNIZED).forEach(state ->
        assertThat(states(state.name(), state.name().toLowerCase(Locale.ROOT))).containsExactly(state, state));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bogus", "unrecognized", "64"})
  void unknownStateIsRejected(String word) {
    assertThatThrownBy(() -> states(word)).isInstanceOf(Failure.class)
        .hasMessage("Invalid desired-state filter: '" + word + "'");
  }
}
