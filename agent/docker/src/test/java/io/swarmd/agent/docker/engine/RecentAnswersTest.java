package io.swarmd.agent.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentAnswersTest {

  private long nanos;
  private final RecentAnswers<String, Integer> answers = new RecentAnswers<>(() -> nanos);

  @Test
  void answerIsSharedUntilItExpiresOrIsForgotten() {
    assertThat(answers.get("web", Optional::empty)).isEmpty();
    assertThat(answers.get("web", () -> Optional.of(1))).contains(1);
    assertThat(answers.get("web", () -> Optional.of(2))).contains(1);
    assertThat(answers.get("db", () -> Optional.of(3))).contains(3);

    answers.forget("web");
    assertThat(answers.get("web", () -> Optional.of(4))).contains(4);

    nanos += RecentAnswers.MAX_AGE.toNanos() + 1;
    assertThat(answers.get("web", () -> Optional.of(5))).contains(5);
  }
}
