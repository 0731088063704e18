package io.swarmd.dispatcher.connection;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.ServerCallStreamObserver;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ImageBytes;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ReadImageRequest;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.VolumeCall;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Calls to nodes about their images and volumes, each over a connection of its own (dispatch sheet, 12.7). Thread-safe. */
public final class ImageConnections {

  private static final String LEFT = "the reader has left";

  private final Channel manager;

  /** @param manager reaches the {@link TaskConnectionsService} of this manager as a local caller */
  public ImageConnections(Channel manager) {
    this.manager = manager;
  }

  private static OpenConnection opening(String nodeId, ImageCall call) {
    return OpenConnection.newBuilder().setNodeId(nodeId).setImage(call).build();
  }

  /** Returns the answer that the call's message names. Fails with a gRPC status if the node cannot be reached or refuses. */
  public CompletableFuture<ByteString> ask(String nodeId, ImageCall call, Duration limit) {
    return WholeAnswer.to(opening(nodeId, call), manager, limit);
  }

  /**
   * Prepares to pass a part of an image on. To be called before the reader's call has returned.
   *
   * @param over runs once nothing more will pass, also if nothing ever did
   */
  public Passing pass(ReadImageRequest part, ServerCallStreamObserver<ImageBytes> reader, Runnable over) {
    return new Passing(opening(part.getNodeId(), ImageCall.newBuilder().setRead(part).build()), reader, over, failure -> failure);
  }

  /** Passes a volume on; a failure names the node. To be called before the reader's call has returned. */
  public void pass(String nodeId, VolumeCall call, ServerCallStreamObserver<ImageBytes> reader) {
    new Passing(OpenConnection.newBuilder().setNodeId(nodeId).setVolume(call).build(), reader, () -> { }, failure -> {
      Status status = Status.fromThrowable(failure);
      // Not UNAVAILABLE, which the reader would hold against this manager.
      return Status.FAILED_PRECONDITION.withDescription("node " + call.getNodeName() + ": "
          + Objects.requireNonNullElse(status.getDescription(), status.getCode())).asRuntimeException();
    }).start();
  }

  /** A volume or a part of an image on its way. The node sends more only once the reader has room. */
  public final class Passing implements ClientResponseObserver<ToTask, FromTask> {

    private final OpenConnection opening;
    private final UnaryOperator<Throwable> explained;
    private final ServerCallStreamObserver<ImageBytes> reader;
    private final Runnable over;
    private ClientCallStreamObserver<ToTask> node;
    private boolean hasTaken;
    private boolean isOver;

    private Passing(OpenConnection opening, ServerCallStreamObserver<ImageBytes> reader, Runnable over,
        UnaryOperator<Throwable> explained) {
      this.opening = opening;
      this.explained = explained;
      this.reader = reader;
      this.over = over;
      reader.setOnReadyHandler(this::askForMore);
      reader.setOnCancelHandler(this::cancel);
    }

    /** Has the node begin. */
    public void start() {
      TaskConnectionsGrpc.newStub(manager).connect(this).onNext(ToTask.newBuilder().setOpen(opening).build());
      synchronized (this) {
        if (isOver) {
          node.cancel(LEFT, null);
        }
      }
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<ToTask> call) {
      node = call;
      call.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(FromTask message) {
      if (message.hasOutput()) {
        reader.onNext(ImageBytes.newBuilder().setData(message.getOutput()).build());
      }
      synchronized (this) {
        hasTaken = true;
      }
      askForMore();
    }

    private synchronized void askForMore() {
      if (hasTaken && reader.isReady()) {
        hasTaken = false;
        node.request(1);
      }
    }

    private void cancel() {
      synchronized (this) {
        if (node != null) {
          node.cancel(LEFT, null);
        }
      }
      end();
    }

    @Override
    public void onError(Throwable failure) {
      if (end()) {
        reader.onError(explained.apply(failure));
      }
    }

    @Override
    public void onCompleted() {
      if (end()) {
        reader.onCompleted();
      }
    }

    /** Returns whether it was not over before. */
    private boolean end() {
      synchronized (this) {
        if (isOver) {
          return false;
        }
        isOver = true;
      }
      over.run();
      return true;
    }
  }
}
