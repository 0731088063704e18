package io.swarmd.swarmctl.reach;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** A connection to a task through a manager. One thread reads, any thread may write. */
public final class TaskConnection implements AutoCloseable {

  private static final int CHUNK_BYTES = 32 << 10;

  private final BlockingClientCall<ToTask, FromTask> call;

  TaskConnection(BlockingClientCall<ToTask, FromTask> call) {
    this.call = call;
  }

  /** Finds a task by id, name or container, or the task that currently has a name such as web.1. */
  static FindTaskResponse find(Invocation in, String reference) {
    try {
      return in.connections().findTask(
          FindTaskRequest.newBuilder().setReference(reference).setByPlace(true).build());
    } catch (StatusException refused) {
      throw refused.getStatus().asRuntimeException();
    }
  }

  /** Opens a connection, and waits until the task's node has opened it, too. */
  static TaskConnection open(Invocation in, FindTaskResponse task, OpenConnection.Builder wanted) {
    return open(in, in.connections(), task.getTaskId(), wanted);
  }

  /** Like the method above, with a deadline for the connection. */
  public static TaskConnection open(Invocation in, Duration limit, String taskId, OpenConnection.Builder wanted) {
    return open(in, in.connections().withDeadlineAfter(limit), taskId, wanted);
  }

  private static TaskConnection open(Invocation in, TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub manager, String taskId,
      OpenConnection.Builder wanted) {
    TaskConnection line = new TaskConnection(manager.connect());
    line.send(ToTask.newBuilder().setOpen(wanted.setTaskId(taskId).setCaller(caller(in))).build());
    line.next();
    return line;
  }

  private static String caller(Invocation in) {
    String user = System.getProperty("user.name");
    return in.variable("SUDO_USER").map(person -> user + " (sudo by " + person + ")").orElse(user);
  }

  /** Returns the next message, blocking until there is one; empty at the end. */
  public Optional<FromTask> next() {
    try {
      return Optional.ofNullable(call.read());
    } catch (StatusException failed) {
      throw failed.getStatus().asRuntimeException();
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }

  /** Blocks until the message can be sent; returns false when the connection has ended. */
  synchronized boolean send(ToTask message) {
    try {
      return call.write(message);
    } catch (StatusException ended) {
      return false; // the reading thread gets the reason
    } catch (IllegalStateException closed) {
      return false; // gRPC rejects a write after another thread's close()
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends the whole input, and then its end. */
  void sendAll(InputStream input) throws IOException {
    byte[] part = new byte[CHUNK_BYTES];
    boolean isHeard = true;
    for (int length = input.read(part); length >= 0 && isHeard; length = input.read(part)) {
      isHeard = send(ToTask.newBuilder().setData(ByteString.copyFrom(Arrays.copyOf(part, length))).build());
    }
    send(ToTask.newBuilder().setEnd(true).build());
  }

  @Override
  public void close() {
    call.cancel("done", null);
  }
}
