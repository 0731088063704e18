package io.swarmd.swarmctl;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.ConnectionOpened;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests of the commands that connect to a task, and how they use the responses. */
@Timeout(TEST_SECONDS)
class ReachCommandsTest {

  private final FakeTask task = new FakeTask();
  private final CommandLineFixture line = new CommandLineFixture(task);

  @AfterEach
  void close() {
    line.close();
  }

  /** Returns what it receives, and then the exit code. */
  private static final class FakeTask extends TaskConnectionsGrpc.TaskConnectionsImplBase {

    private final List<OpenConnection> opened = new ArrayList<>();

    @Override
    public void findTask(FindTaskRequest request, StreamObserver<FindTaskResponse> answer) {
      if (request.getReference().equals("web.1")) {
        answer.onNext(FindTaskResponse.newBuilder().setTaskId("t1").setName("web.1.t1").build());
        answer.onCompleted();
      } else {
        answer.onError(Status.NOT_FOUND.withDescription("task " + request.getReference() + " not found").asRuntimeException());
      }
    }

    @Override
    public StreamObserver<ToTask> connect(StreamObserver<FromTask> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ToTask said) {
          if (said.hasOpen()) {
            opened.add(said.getOpen());
            answers.onNext(FromTask.newBuilder().setOpened(ConnectionOpened.getDefaultInstance()).build());
          }
          if (said.hasData()) {
            answers.onNext(FromTask.newBuilder().setOutput(said.getData()).build());
          }
          if (said.hasEnd() || said.hasOpen() && !said.getOpen().getCommand().getInput()) {
            answers.onNext(FromTask.newBuilder().setErrorOutput(ByteString.copyFromUtf8("oops")).build());
            answers.onNext(FromTask.newBuilder().setExitCode(3).build());
            answers.onCompleted();
          }
        }

        @Override
        public void onError(Throwable left) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  @Test
  void execHasDockersFlagsAndReturnsTheExitCode() {
    line.environment.put("HERE", "there");
    int code = line.run("task", "exec", "-e", "A=b", "-e", "HERE", "-e", "UNSET", "-u", "web:www", "-w", "/srv", "web.1", "sh",
        "-c", "echo");
    assertThat(code).isEqualTo(3);
    assertThat(line.err).isEqualTo("oops");
    OpenConnection opened = task.opened.getFirst();
    assertThat(opened.getPurpose()).isEqualTo("exec sh");
    assertThat(opened.getCommand().getWordsList()).containsExactly("sh", "-c", "echo");
    assertThat(opened.getCommand().getEnvironmentList()).containsExactly("A=b", "HERE=there");
    assertThat(opened.getCommand().getUser()).isEqualTo("web:www");
    assertThat(opened.getCommand().getDirectory()).isEqualTo("/srv");
    assertThat(opened.getCommand().getInput()).isFalse();
  }

  @Test
  void standardInputIsForwarded() {
    line.typed = "some words\n".repeat(10_000);
    assertThat(line.run("task", "exec", "-i", "web.1", "cat")).isEqualTo(3);
    assertThat(line.out).isEqualTo(line.typed);
  }

  @Test
  void invalidArgumentsAreRejectedFirst() {
    line.fails("task missing", "task", "exec");
    line.fails("command missing", "task", "exec", "web.1");
    line.fails("task web.9 not found", "task", "exec", "web.9", "sh");
    line.fails("\"web\" is not a valid port: must be from 1 to 65535", "port-forward", "web.1", "web");
    line.fails("\"1:2:3\" is not a valid port: write 80, or 8080:80 for a different local port", "port-forward", "web.1",
        "1:2:3");
    assertThat(task.opened).isEmpty();
  }

  @Test
  void unsupportedManagerIsReported() {
    try (CommandLineFixture other = new CommandLineFixture()) {
      other.fails(CommandLineFixture.UNSUPPORTED, "task", "exec", "web.1", "sh");
    }
  }
}
