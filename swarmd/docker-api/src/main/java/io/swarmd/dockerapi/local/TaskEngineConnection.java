package io.swarmd.dockerapi.local;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.swarmd.api.v1.EngineAccess;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ToTask;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;

/** A connection through the managers to the Engine that runs a task, for one request about the task's container. */
final class TaskEngineConnection implements EngineConnection {

  private final BlockingClientCall<ToTask, FromTask> call;
  private ByteBuffer received = ByteBuffer.allocate(0);
  private ApiVersion version = ApiVersion.OLDEST;

  private TaskEngineConnection(BlockingClientCall<ToTask, FromTask> call) {
    this.call = call;
  }

  /**
   * Opens a connection.
   *
   * @param caller for the managers' log
   * @param purpose for the managers' log; requests without one are not logged
   * @throws Failure when the task cannot be reached, with the reason
   */
  static TaskEngineConnection open(Managers managers, String taskId, String caller, String purpose) {
    TaskEngineConnection line = new TaskEngineConnection(managers.connections().connect());
    try {
      line.call.write(ToTask.newBuilder().setOpen(OpenConnection.newBuilder().setTaskId(taskId).setCaller(caller)
          .setPurpose(purpose).setEngine(EngineAccess.getDefaultInstance())).build());
      FromTask opened = line.call.read();
      if (opened == null) {
        throw new Failure(503, "the node of the task ended the connection");
      }
      line.version = ApiVersion.parse(opened.getOpened().getEngineApi());
      return line;
    } catch (StatusException rpcStatus) {
      throw failure(rpcStatus.getStatus());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Failure(503, "swarmd is stopping");
    }
  }

  /** Keeps the node's own error text: it says what to do, and no client matches on it. */
  static Failure failure(Status rpcStatus) {
    int status = switch (rpcStatus.getCode()) {
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case INVALID_ARGUMENT -> 400;
      case FAILED_PRECONDITION -> 409;
      case UNIMPLEMENTED -> 501;
      default -> 503;
    };
    return new Failure(status, rpcStatus.getDescription() == null ? rpcStatus.getCode().toString() : rpcStatus.getDescription());
  }

  /** Returns the API version of that Engine. */
  ApiVersion version() {
    return version;
  }

  @Override
  public void begin(EngineCall request) throws IOException {
    send(ToTask.newBuilder().setCall(request).build());
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    if (bytes.hasRemaining()) {
      send(ToTask.newBuilder().setData(ByteString.copyFrom(bytes)).build());
    }
  }

  private void send(ToTask message) throws IOException {
    try {
      if (!call.write(message)) {
        throw new IOException("the connection to the task has ended");
      }
    } catch (StatusException ended) {
      throw new IOException(failure(ended.getStatus()).getMessage(), ended);
    } catch (IllegalStateException closed) {
      throw new IOException("the connection to the task is closed", closed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public void endOutput() {
    try {
      send(ToTask.newBuilder().setEnd(true).build());
    } catch (IOException gone) {
      // The other side has closed the connection already.
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    try {
      while (!received.hasRemaining()) {
        FromTask next = call.read();
        if (next == null) {
          return -1;
        }
        received = next.getOutput().asReadOnlyByteBuffer();
      }
    } catch (StatusException broken) {
      throw new IOException(failure(broken.getStatus()).getMessage(), broken);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    int length = Math.min(received.remaining(), into.remaining());
    into.put(received.slice(received.position(), length));
    received.position(received.position() + length);
    return length;
  }

  @Override
  public void close() {
    call.cancel("done", null);
  }
}
