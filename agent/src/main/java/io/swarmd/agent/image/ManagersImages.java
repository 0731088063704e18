package io.swarmd.agent.image;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.dispatch.ReceivedBytes;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.v1.FindImageRequest;
import io.swarmd.api.v1.FindImageResponse;
import io.swarmd.api.v1.ReadImageRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Requests images from the managers. Each call has its own connection, so that heartbeats never wait behind image data. */
public final class ManagersImages implements ClusterImages {

  /** The leader answers earlier, if only that the node is to wait. */
  private static final int FIND_SECONDS = 60;

  private final DispatcherConnections managers;

  public ManagersImages(DispatcherConnections managers) {
    this.managers = managers;
  }

  private DispatcherClient connect() {
    return managers.connect(work -> Thread.ofVirtual().name("images").start(work));
  }

  @Override
  public Optional<FindImageResponse> find(FindImageRequest request) {
    DispatcherClient manager;
    try {
      manager = connect();
    } catch (RuntimeException none) {
      throw new TemporaryFailure("no manager can say where the image is: " + none.getMessage(), none);
    }
    CompletableFuture<FindImageResponse> answer = new CompletableFuture<>();
    manager.findImage(request, new StreamObserver<>() {
      @Override
      public void onNext(FindImageResponse response) {
        answer.complete(response);
      }

      @Override
      public void onError(Throwable failure) {
        answer.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        answer.completeExceptionally(Status.INTERNAL.withDescription("no answer").asRuntimeException());
      }
    });
    try {
      FindImageResponse found = answer.orTimeout(FIND_SECONDS, TimeUnit.SECONDS).join();
      manager.close(true);
      return Optional.of(found);
    } catch (CompletionException failure) {
      Status status = Status.fromThrowable(failure);
      manager.close(status.getCode() != Status.Code.UNAVAILABLE);
      if (status.getCode() == Status.Code.UNIMPLEMENTED) {
        return Optional.empty();
      }
      if (status.getCode() == Status.Code.NOT_FOUND) {
        throw new IllegalStateException(reason(status), failure);
      }
      throw new TemporaryFailure("no manager can say where the image is: " + reason(status), failure);
    }
  }

  private static String reason(Status status) {
    return status.getDescription() == null ? status.getCode().toString() : status.getDescription();
  }

  @Override
  public InputStream read(ReadImageRequest request) throws IOException {
    try {
      DispatcherClient manager = connect();
      ReceivedBytes bytes = new ReceivedBytes(manager);
      manager.readImage(request, bytes);
      return bytes;
    } catch (RuntimeException none) {
      throw new IOException(none.getMessage(), none);
    }
  }
}
