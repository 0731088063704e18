package io.swarmd.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.output.RecordingSink;
import io.swarmd.agent.worker.ScriptedLogs;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.Task;
import io.swarmd.loop.SimulatedEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedLogsTest {

  private static final Duration DELAY = Duration.ofSeconds(20);

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  @TempDir
  private Path directory;
  private SavedLogs saved;

  @BeforeEach
  void open() {
    open(1 << 20);
  }

  private void open(long nodeBytes) {
    saved = new SavedLogs(environment, directory, new SavedLogs.Limits(12, 100, nodeBytes, 3, Duration.ofDays(7), DELAY));
  }

  private static Task task(String id) {
    return Task.newBuilder().setId(id).build();
  }

  private void save(String id, String... lines) {
    ScriptedLogs logs = new ScriptedLogs();
    CompletableFuture<Void> done = saved.save(task(id), logs);
    environment.runDue();
    Stream.of(lines).forEach(logs.readings.getFirst()::line);
    logs.readings.getFirst().sink.ended();
    environment.runFor(Duration.ofSeconds(1));
    assertThat(done).isCompleted();
  }

  private List<LoggedTask> list() {
    CompletableFuture<List<LoggedTask>> list = saved.list();
    environment.runDue();
    return list.join();
  }

  private Stream<String> ids() {
    return list().stream().map(log -> log.task().getId());
  }

  private RecordingSink read(long tail) {
    RecordingSink sink = new RecordingSink();
    list().getFirst().logs().read(LogOptions.of(LogSubscriptionOptions.newBuilder().setTail(tail).build()), sink);
    environment.runDue();
    return sink;
  }

  @Test
  void logTailSurvivesAgentRestart() {
    save("a", "one", "two", "six", "ten");
    save("silent");
    saved.close();
    open();

    assertThat(ids()).containsExactly("a");
    assertThat(read(0).texts()).containsExactly("two", "six", "ten");
    assertThat(read(-2).texts()).containsExactly("ten");
    assertThat(read(-100).texts()).hasSize(3);
  }

  @Test
  void evictsOldestByCountSizeAndAge() throws IOException {
    List.of("d", "c", "b", "a").forEach(id -> save(id, "line"));
    assertThat(ids()).containsExactly("c", "b", "a");

    saved.close();
    open(Files.size(directory.resolve("a.log.gz")) + Files.size(directory.resolve("b.log.gz")));
    assertThat(ids()).containsExactly("b", "a");

    environment.runFor(Duration.ofDays(7).minusMinutes(1));
    assertThat(ids()).hasSize(2);
    environment.runFor(Duration.ofMinutes(1));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void hungEngineDelaysRemovalOnlyBriefly() {
    ScriptedLogs logs = new ScriptedLogs();
    List<CompletableFuture<Void>> removals = IntStream.range(0, 10).mapToObj(at -> saved.save(task("t" + at), logs)).toList();
    environment.runDue();
    assertThat(logs.readings).hasSize(4);
    logs.readings.getFirst().line("partly");
    RecordingSink early = read(0);

    environment.runFor(DELAY);

    assertThat(removals).allMatch(CompletableFuture::isDone);
    assertThat(logs.readings).allMatch(reading -> reading.cancelled);
    assertThat(early.texts()).containsExactly("partly");
    save("later", "line");
    assertThat(ids()).containsExactly("t0", "later");
  }

  @Test
  void unwritableDirectoryDoesNotBlockRemoval() throws IOException {
    saved.close();
    saved = new SavedLogs(environment, Files.createFile(directory.resolve("file")));
    save("a", "line");

    assertThat(ids()).isEmpty();
  }

  @Test
  void filesThatACrashLeftAreDeleted() throws IOException {
    save("a", "line");
    saved.close();
    Files.copy(directory.resolve("a.log.gz"), directory.resolve("a.log.gz.new"));
    Files.createFile(directory.resolve("b.log.gz"));
    open();

    assertThat(ids()).containsExactly("a");
    assertThat(directory.toFile().list()).containsExactly("a.log.gz");
  }
}
