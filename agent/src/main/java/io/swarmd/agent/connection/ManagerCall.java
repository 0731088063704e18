package io.swarmd.agent.connection;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The gRPC call that carries one task connection to a manager. Each side waits while the other cannot take more data. The end of
 * the call is noticed at once, so that a command that does not read its input is still stopped.
 */
final class ManagerCall implements ClientResponseObserver<FromTask, ToTask> {

  private static final FromTask ACKNOWLEDGEMENT = FromTask.newBuilder().setTaken(true).build();

  /** Short, because the manager sends more only after messages were taken. An empty value marks the end. */
  private final BlockingQueue<Optional<ToTask>> received = new LinkedBlockingQueue<>();
  private ClientCallStreamObserver<FromTask> call;
  private Runnable end = () -> { };
  private boolean finished;
  private boolean completed;

  @Override
  public void beforeStart(ClientCallStreamObserver<FromTask> started) {
    call = started;
    started.setOnReadyHandler(this::wake);
  }

  private synchronized void wake() {
    notifyAll();
  }

  /** Sends a message; blocks until the transport is ready for it. */
  synchronized void send(FromTask message) throws IOException {
    try {
      while (!finished && !call.isReady()) {
        wait();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    if (finished || completed) {
      throw new IOException("the call is closed");
    }
    call.onNext(message);
  }

  /** Closes this side of the call. */
  synchronized void complete() {
    if (!finished && !completed) {
      completed = true;
      call.onCompleted();
    }
  }

  /** Cancels the call; releases threads that wait in it. */
  void cancel() {
    call.cancel("ended by the node", null);
  }

  /** Waits for the next message; empty at the end of the call. */
  Optional<ToTask> next() throws InterruptedException {
    Optional<ToTask> message = received.take();
    if (message.isPresent()) {
      acknowledge();
    }
    return message;
  }

  /** Acknowledges a taken message. Does not block: the reading thread must not depend on the writing one. */
  private synchronized void acknowledge() {
    if (!finished && !completed) {
      call.onNext(ACKNOWLEDGEMENT);
    }
  }

  /** Sets an action to run when the call ends; runs it at once if the call has ended. */
  void onEnd(Runnable action) {
    synchronized (this) {
      if (!finished) {
        end = action;
        return;
      }
    }
    action.run();
  }

  @Override
  public void onNext(ToTask message) {
    received.add(Optional.of(message));
  }

  @Override
  public void onError(Throwable failure) {
    onCompleted();
  }

  @Override
  public void onCompleted() {
    Runnable action;
    synchronized (this) {
      finished = true;
      action = end;
      notifyAll();
    }
    received.add(Optional.empty());
    action.run();
  }
}
