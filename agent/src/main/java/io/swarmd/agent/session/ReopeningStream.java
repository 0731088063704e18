package io.swarmd.agent.session;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A stream of messages from the managers. Each session opens a new one. The end of the stream does not end the session: it is
 * opened again after a pause. Runs on the session's loop.
 */
final class ReopeningStream<M> {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final BiConsumer<DispatcherClient, StreamObserver<M>> call;
  private final Consumer<M> received;
  private final Runnable unsupported;
  private Timer reopening = () -> {};
  /** Incremented with each new stream, so that messages of earlier streams are ignored. */
  private int generation;

  /** @param unsupported called when the manager does not have this call, as SwarmKit's managers */
  ReopeningStream(
      EventLoop loop, BiConsumer<DispatcherClient, StreamObserver<M>> call, Consumer<M> received, Runnable unsupported) {
    this.loop = loop;
    this.call = call;
    this.received = received;
    this.unsupported = unsupported;
  }

  void open(DispatcherClient client) {
    close();
    int number = generation;
    call.accept(client, new AnswerObserver<>(loop,
        message -> ifCurrent(number, () -> received.accept(message)),
        status -> ifCurrent(number, () -> ended(client, status))));
  }

  private void ended(DispatcherClient client, Status status) {
    close();
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      unsupported.run();
    } else {
      reopening = loop.schedule(RETRY_DELAY, () -> open(client));
    }
  }

  private void ifCurrent(int number, Runnable task) {
    if (number == generation) {
      task.run();
    }
  }

  /** Closes the stream; later messages are ignored. */
  void close() {
    generation++;
    reopening.cancel();
  }
}
