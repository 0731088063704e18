package io.swarmd.agent.docker.engine;

import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Reports an Engine's events of one type. There are none while the Engine is down. */
public final class EngineEvents implements AutoCloseable {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Engine engine;
  private final EventType type;
  private final List<String> actions;
  private final Consumer<Event> onEvent;
  private volatile Stream current = new Stream();
  private volatile boolean closed;

  private EngineEvents(Engine engine, Executor threads, EventType type, List<String> actions, Consumer<Event> onEvent) {
    this.engine = engine;
    this.type = type;
    this.actions = actions;
    this.onEvent = onEvent;
    threads.execute(this::listen);
  }

  /**
   * Reports containers that join or leave networks, until closed.
   *
   * @param onChange receives the id of the container
   */
  public static EngineEvents ofNetworks(Engine engine, Executor threads, Consumer<String> onChange) {
    return new EngineEvents(engine, threads, EventType.NETWORK, List.of("connect", "disconnect"), event -> {
      if (event.getActor() != null && event.getActor().getAttributes() != null) {
        onChange.accept(event.getActor().getAttributes().getOrDefault("container", ""));
      }
    });
  }

  /** Reports that a plugin was enabled, disabled or removed, until closed. */
  public static EngineEvents ofPlugins(Engine engine, Executor threads, Runnable onChange) {
    return new EngineEvents(engine, threads, EventType.PLUGIN, List.of("enable", "disable", "remove"), _ -> onChange.run());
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
          client.eventsCmd().withEventTypeFilter(type).withEventFilter(actions.toArray(String[]::new)).exec(this);
          return end.join();
        });
      } catch (RuntimeException away) {
        end.complete(null);
      }
    }

    @Override
    public void onNext(Event event) {
      onEvent.accept(event);
    }
  }

  @Override
  public void close() {
    closed = true;
    current.close();
  }
}
