package io.swarmd.agent.docker.engine;

import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Reports containers that join or leave networks. There are no such events while the Engine is down. */
public final class NetworkEvents implements AutoCloseable {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Engine engine;
  private final Consumer<String> onChange;
  private volatile Stream current = new Stream();
  private volatile boolean closed;

  /**
   * Reads events until closed.
   *
   * @param onChange receives the id of the container
   */
  public NetworkEvents(Engine engine, Executor threads, Consumer<String> onChange) {
    this.engine = engine;
    this.onChange = onChange;
    threads.execute(this::listen);
  }

  private void listen() {
    while (!closed) {
      Stream stream = new Stream();
      current = stream;
      stream.untilItEnds();
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private final class Stream extends AnswerStream<Event> {

    void untilItEnds() {
      try {
        engine.read(client -> {
          client.eventsCmd().withEventTypeFilter(EventType.NETWORK).withEventFilter("connect", "disconnect").exec(this);
          return end.join();
        });
      } catch (RuntimeException away) {
        end.complete(null);
      }
    }

    @Override
    public void onNext(Event event) {
      if (event.getActor() != null && event.getActor().getAttributes() != null) {
        onChange.accept(event.getActor().getAttributes().getOrDefault("container", ""));
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    current.close();
  }
}
