package io.swarmd.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.api.Task;
import io.swarmd.api.v1.LogSearch;
import io.swarmd.loop.SimulatedEnvironment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NodeLogSearchTest {

  private static final int LINES = 5000;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final List<Long> tails = new ArrayList<>();
  private long hangsAboveTail = Long.MAX_VALUE;

  /** Line N is written at second N. As in an Engine, the tail applies before the time. */
  private LoggedTask task(String id) {
    return new LoggedTask(Task.newBuilder().setId(id).build(), (options, sink) -> {
      long tail = options.last().orElse(LINES);
      tails.add(tail);
      if (tail <= hangsAboveTail) {
        long first = Math.max(LINES - tail, options.since().orElseThrow().getEpochSecond());
        LongStream.range(first, LINES).forEach(number -> sink.line(new LogLine(Instant.ofEpochSecond(number),
            LogStream.LOG_STREAM_STDOUT, ByteString.copyFromUtf8(id + " " + number + "."), List.of())));
        sink.ended();
      }
      return () -> {};
    });
  }

  private List<String> search(LogSearch.Builder search, long since) {
    List<LogMessage> found = new ArrayList<>();
    LogOptions options = new LogOptions(Set.of(), false, OptionalLong.empty(), Optional.of(Instant.ofEpochSecond(since)));
    new NodeLogSearch(environment.newLoop("logs"), options, search.setLimit(3).build(), found::addAll)
        .start(List.of(task("b"), task("a")));
    environment.runFor(NodeLogSearch.TIMEOUT.multipliedBy(2));
    return found.stream().map(line -> line.getData().toStringUtf8()).toList();
  }

  @Test
  void lastLinesAndPollsReadOnlyTheEnd() {
    assertThat(search(LogSearch.newBuilder(), 0)).containsExactly("b 4998.", "a 4999.", "b 4999.");
    assertThat(search(LogSearch.newBuilder().setText("rare"), 4990)).isEmpty();
    assertThat(tails).hasSize(4).containsOnly(64L);
  }

  @Test
  void oldLinesAreFoundByTextAndTime() {
    assertThat(search(LogSearch.newBuilder().setText("A 7."), 0)).containsExactly("a 7.");
    assertThat(search(LogSearch.newBuilder().setTaskId("b").setUntil(Timestamp.newBuilder().setSeconds(9)), 8))
        .containsExactly("b 8.", "b 9.");
    assertThat(tails).as("the range is read without a tail").endsWith((long) LINES);
  }

  @Test
  void aTimeoutKeepsWhatWasFoundAndWarns() {
    hangsAboveTail = 64;
    assertThat(search(LogSearch.newBuilder().setTaskId("a").setText("999"), 0))
        .containsExactly("the search stopped after 5 s, so lines may be missing", "a 4999.");
  }
}
