package io.swarmd.swarmd.manager;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.ForwardingEnvironment;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.function.Consumer;

/** The loops of the store. An {@link Error} can interrupt a task anywhere, so it counts as a failure of the store. */
final class StoreLoops extends ForwardingEnvironment {
  private final Consumer<Throwable> onError;

  StoreLoops(Environment environment, Consumer<Throwable> onError) {
    super(environment);
    this.onError = onError;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new Reporting(environment.newLoop(name), onError);
  }

  private record Reporting(EventLoop loop, Consumer<Throwable> onError) implements EventLoop {
    private Runnable reporting(Runnable task) {
      return () -> {
        try {
          task.run();
        } catch (Error failure) {
          onError.accept(failure);
          throw failure;
        }
      };
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(reporting(task));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
      return loop.schedule(delay, reporting(task));
    }

    @Override
    public boolean inLoop() {
      return loop.inLoop();
    }

    @Override
    public String name() {
      return loop.name();
    }

    @Override
    public void close() {
      loop.close();
    }
  }
}
