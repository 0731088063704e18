package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.connection.SocketConnection;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When no manager answers, one plain line says so. */
class NoManagerTest {

  @TempDir
  private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"--version", "-v", "--socket /nowhere --version"})
  void theVersionNeedsNoManager(String typed) {
    try (CommandLineFixture line = new CommandLineFixture()) {
      assertThat(line.shows(typed.split(" "))).startsWith("swarmctl swarmd ").isEqualTo(line.shows("version"));
      assertThat(line.connectedTo).isNullOrEmpty();
      assertThat(line.shows("--help")).contains("-v, --version");
      line.fails("unknown flag: --version", "node", "ls", "--version");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"service rm a b c", "service inspect a b", "service scale a=1 b=2", "service logs a b",
      "node drain a b", "node ps a b", "network rm a b", "secret rm a b", "config inspect a b", "task rm a b",
      "task logs a b", "extension rm a b", "node ls", "health", "watch", "cluster join-token worker"})
  void errorIsPrintedOnce(String command) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CommandContext session = new CommandContext(InputStream.nullInputStream(), new PrintStream(OutputStream.nullOutputStream()),
        new PrintStream(err, true, StandardCharsets.UTF_8), name -> null, SocketConnection::connect, Instant::now,
        System::nanoTime, span -> {});
    String socket = directory.resolve("none.sock").toString();
    int code = SwarmctlMain.program(session).run(
        Stream.concat(Stream.of("--socket", socket), Stream.of(command.split(" "))).toArray(String[]::new));
    assertThat(code).isEqualTo(255);
    assertThat(err.toString(StandardCharsets.UTF_8).lines()).singleElement().asString()
        .startsWith("Error: cannot connect to a manager at " + socket + " (no such file or directory): run this on a manager");
  }

  @Test
  void grpcErrorsAreTranslated() {
    assertThat(FailureReason.of(Status.DEADLINE_EXCEEDED.withDescription(
        "CallOptions deadline exceeded after 19.999950125s. Name resolution delay 0.0 seconds.")))
        .startsWith("the manager did not answer in time");
    assertThat(FailureReason.of(Status.UNAVAILABLE.withDescription("io exception")))
        .startsWith("the manager closed the connection");
    assertThat(FailureReason.of(Status.UNIMPLEMENTED)).startsWith("this manager does not support this operation");
    assertThat(FailureReason.of(Status.UNAVAILABLE.withDescription("The swarm does not have a leader")))
        .isEqualTo("The swarm does not have a leader");
  }
}
