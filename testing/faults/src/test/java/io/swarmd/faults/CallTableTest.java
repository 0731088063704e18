package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallTableTest {

  private static final Request REMOVAL = new Request.Remove(ObjectKind.SECRET, "x");

  private static Operation call(Answer answer, long millis) {
    return new Operation("c", "m", 0, Duration.ofMillis(millis).toNanos(), REMOVAL, answer);
  }

  @Test
  void answeredCallsAreTimedAndRefusedOnesCounted() {
    List<Operation> operations = Stream.concat(
        LongStream.rangeClosed(1, 200).mapToObj(millis -> call(new Answer.Removed(), millis)),
        Stream.of(call(new Answer.Refused("UNAVAILABLE", ""), 4000))).toList();
    assertThat(CallTable.of(operations, Duration.ofSeconds(10)))
        .containsPattern("secret remove +20\\.0 +100\\.0 +198\\.0 +200\\.0 +1$");
  }
}
