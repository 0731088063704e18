package io.swarmd.agent.process;

import static io.swarmd.agent.TestTasks.command;
import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.agent.access.CommandNotFound;
import io.swarmd.agent.access.ListeningSockets;
import io.swarmd.agent.access.TaskAccess;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TerminalSize;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens commands and connections in a process task. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class ProcessAccessTest {

  @TempDir Path directory;
  private TaskController task;
  private TaskAccess access;

  @BeforeEach
  void start() throws IOException {
    task = ProcessExecutor.open(directory).controller(command("t1", "sleep", "600"), NoDependencies.INSTANCE);
    task.prepare().join();
    task.start().join();
    access = task.access().orElseThrow();
  }

  @AfterEach
  void tearDown() {
    task.remove().join();
  }

  /** Records the output. */
  private static final class Recorder implements TaskConnection.Listener {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Override
    public void output(byte[] bytes, int length) {
      output.write(bytes, 0, length);
    }

    @Override
    public void errorOutput(byte[] bytes, int length) {
      errors.write(bytes, 0, length);
    }
  }

  private static TaskCommand.Builder shell(String script) {
    return TaskCommand.newBuilder().addAllWords(List.of("sh", "-c", script));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void bothStreamsAndTheExitCodeAreTheCommands() throws Exception {
    Recorder recorder = new Recorder();
    try (TaskConnection command = access.run(shell("cat; echo $A >&2; exit 4").setInput(true).addEnvironment("A=b").build())) {
      command.write(bytes("read"));
      command.endInput();
      assertThat(command.listen(recorder)).isEqualTo(OptionalInt.of(4));
    }
    assertThat(recorder.output).hasToString("read");
    assertThat(recorder.errors).hasToString("b\n");
    try (Stream<Path> files = Files.list(directory.resolve("t1"))) {
      assertThat(files.map(file -> file.getFileName().toString())).as("its scripts may hold secrets")
          .noneMatch(name -> name.startsWith("command"));
    }
  }

  @Test
  void aTerminalShowsItsSizeAndSendsSignals() throws Exception {
    Recorder recorder = new Recorder();
    try (TaskConnection command = access.run(shell("trap 'echo caught; exit 5' INT; stty size; while :; do sleep 0.05; done")
        .setInput(true).setTerminal(true).setSize(TerminalSize.newBuilder().setRows(20).setColumns(40)).build())) {
      Thread typing = Thread.startVirtualThread(() -> {
        await().until(() -> recorder.output.toString().contains("20 40"));
        try {
          command.write(new byte[] {3});
        } catch (IOException closed) {
          throw new IllegalStateException(closed);
        }
      });
      assertThat(command.listen(recorder)).isEqualTo(OptionalInt.of(5));
      typing.join();
    }
    assertThat(recorder.output.toString()).contains("caught\r\n");
  }

  /** The command has ended, but a process that it started still holds its output open. */
  @Test
  void doesNotWaitForBackgroundProcesses() throws Exception {
    Recorder recorder = new Recorder();
    try (TaskConnection command = access.run(shell("sleep 300 & echo done").build())) {
      assertThat(command.listen(recorder)).isEqualTo(OptionalInt.of(0));
    }
    assertThat(recorder.output).hasToString("done\n");
  }

  @Test
  void reportsOpenFailures() {
    assertThatThrownBy(() -> access.run(TaskCommand.newBuilder().addWords("no-such-program").build()))
        .isInstanceOf(CommandNotFound.class).hasMessageContaining("no-such-program");
    assertThatThrownBy(() -> access.run(shell("true").setDirectory("/nowhere").build()))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("/nowhere");
    assertThatThrownBy(() -> access.engineApi()).hasMessageContaining("swarmctl task exec");
    task.shutdown().join();
    assertThatThrownBy(() -> access.run(shell("true").build())).hasMessage("the task does not run");
  }

  @Test
  void aPortIsReachedAsTheTaskReachesIt() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        TaskConnection port = access.connect(server.getLocalPort()); Socket accepted = server.accept()) {
      port.write(bytes("question"));
      port.endInput();
      assertThat(accepted.getInputStream().readAllBytes()).isEqualTo(bytes("question"));
      accepted.getOutputStream().write(bytes("answer"));
      accepted.close();
      Recorder recorder = new Recorder();
      assertThat(port.listen(recorder)).isEmpty();
      assertThat(recorder.output).hasToString("answer");
    }
  }

  @Test
  @Needs("perl")
  void listsOnlyTheSocketsOfTheTaskAndItsChildren() throws IOException {
    int port = Ports.free();
    String listen = "perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(Listen => 1, LocalPort => " + port + "); sleep'";
    TaskController server = ProcessExecutor.open(directory.resolve("other"))
        .controller(command("t2", "sh", "-c", listen + " & wait"), NoDependencies.INSTANCE);
    try {
      server.prepare().join();
      server.start().join();
      TaskAccess ofServer = server.access().orElseThrow();
      await().untilAsserted(() -> assertThat(ofServer.listeningSockets().map(ListeningSockets::ports)).contains(List.of(port)));
      assertThat(access.listeningSockets().orElseThrow().ports()).isEmpty();
      server.shutdown().join();
      assertThat(ofServer.listeningSockets()).contains(ListeningSockets.NONE);
    } finally {
      server.remove().join();
    }
  }
}
