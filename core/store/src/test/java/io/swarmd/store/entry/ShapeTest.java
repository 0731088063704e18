package io.swarmd.store.entry;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.TaskStatus;
import org.junit.jupiter.api.Test;

class ShapeTest {

  /** An older manager exits when the log shares a field that it does not know. */
  @Test
  void statusesShareOnlyFieldsOfTheFirstRelease() {
    assertThat(Shape.of(TaskStatus.getDefaultInstance()).shared()).extracting(part -> part.field().getName())
        .containsExactly("message", "err", "applied_by");
  }
}
