package io.swarmd.dispatcher.connection;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Runs scheduled commands in tasks, each over a connection of its own (orchestration sheet, 21.5). Thread-safe. */
public final class CommandConnections {

  static final String CALLER = "the schedule";

  private static final int KEPT_BYTES = 1024;

  private final Channel manager;

  /** @param manager reaches the {@link TaskConnectionsService} of this manager as a local caller */
  public CommandConnections(Channel manager) {
    this.manager = manager;
  }

  /** The future never fails: the result says why a command has no exit code. */
  public CompletableFuture<CommandEnd> run(String taskId, String job, TaskCommand command) {
    Ending ending = new Ending();
    TaskConnectionsGrpc.newStub(manager).connect(ending).onNext(ToTask.newBuilder().setOpen(OpenConnection.newBuilder()
        .setTaskId(taskId).setCaller(CALLER).setPurpose("job " + job).setCommand(command)).build());
    return ending.result;
  }

  /** Keeps the exit code and the end of the output. Its methods are called one at a time. */
  private static final class Ending implements StreamObserver<FromTask> {

    private final CompletableFuture<CommandEnd> result = new CompletableFuture<>();
    private final CommandEnd.Builder end = CommandEnd.newBuilder();
    private ByteString output = ByteString.EMPTY;

    @Override
    public void onNext(FromTask message) {
      if (message.hasExitCode()) {
        end.setExitCode(message.getExitCode());
      }
      ByteString all = output.concat(message.getOutput()).concat(message.getErrorOutput());
      output = all.substring(Math.max(0, all.size() - KEPT_BYTES));
    }

    @Override
    public void onError(Throwable failure) {
      Status status = Status.fromThrowable(failure);
      finish(Objects.requireNonNullElse(status.getDescription(), status.getCode().name()));
    }

    @Override
    public void onCompleted() {
      finish("the task ended before the command");
    }

    private void finish(String withoutExitCode) {
      if (!end.hasExitCode()) {
        end.setError(withoutExitCode.substring(0, Math.min(withoutExitCode.length(), KEPT_BYTES)));
      }
      if (end.hasError() || end.getExitCode() != 0) {
        end.setOutput(output.toStringUtf8());
      }
      result.complete(end.build());
    }
  }
}
