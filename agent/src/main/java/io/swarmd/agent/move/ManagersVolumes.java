package io.swarmd.agent.move;

import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.dispatch.ReceivedBytes;
import io.swarmd.api.v1.CheckOldCopyRequest;
import io.swarmd.api.v1.CheckOldCopyResponse;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Requests volumes from the managers. Each call has its own connection, so that heartbeats never wait behind volume data. */
public final class ManagersVolumes implements RemoteVolumes {

  private static final int ANSWER_SECONDS = 60;

  private final DispatcherConnections managers;

  public ManagersVolumes(DispatcherConnections managers) {
    this.managers = managers;
  }

  private DispatcherClient connect() throws IOException {
    try {
      return managers.connect(work -> Thread.ofVirtual().name("volumes").start(work));
    } catch (RuntimeException none) {
      throw new IOException(none.getMessage(), none);
    }
  }

  @Override
  public InputStream read(ReadVolumeRequest request) throws IOException {
    DispatcherClient manager = connect();
    ReceivedBytes bytes = new ReceivedBytes(manager);
    manager.readVolume(request, bytes);
    return bytes;
  }

  @Override
  public boolean isStoredElsewhere(SlotVolume volume) {
    DispatcherClient manager;
    try {
      manager = connect();
    } catch (IOException none) {
      return false;
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    manager.checkOldCopy(CheckOldCopyRequest.newBuilder().setVolume(volume).build(), new StreamObserver<>() {
      @Override
      public void onNext(CheckOldCopyResponse response) {
        answer.complete(response.getStoredElsewhere());
      }

      @Override
      public void onError(Throwable failure) {
        answer.complete(false);
      }

      @Override
      public void onCompleted() {
        answer.complete(false);
      }
    });
    boolean confirmed = answer.completeOnTimeout(false, ANSWER_SECONDS, TimeUnit.SECONDS).join();
    manager.close(true);
    return confirmed;
  }
}
