package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;

/** An end of a connection that is a gRPC call to this manager. Thread-safe. Messages after the end are dropped. */
final class ServerCallEnd<T> implements Connection.End<T> {

  private final ServerCallStreamObserver<T> call;
  private Runnable whenReady = () -> { };
  private boolean ended;

  /** Must be created before the service's method returns, because gRPC takes handlers only until then. */
  ServerCallEnd(ServerCallStreamObserver<T> call) {
    this.call = call;
    call.setOnReadyHandler(this::ready);
  }

  @Override
  public void request(int messages) {
    call.request(messages);
  }

  @Override
  public void send(T message, Runnable next) {
    synchronized (this) {
      if (ended || call.isCancelled()) {
        return;
      }
      call.onNext(message);
      if (!call.isReady()) {
        whenReady = next;
        return;
      }
    }
    next.run();
  }

  private void ready() {
    Runnable next;
    synchronized (this) {
      next = whenReady;
      whenReady = () -> { };
    }
    next.run();
  }

  @Override
  public synchronized void end(Status status) {
    if (!ended && !call.isCancelled()) {
      ended = true;
      if (status.isOk()) {
        call.onCompleted();
      } else {
        call.onError(status.asRuntimeException());
      }
    }
  }
}
