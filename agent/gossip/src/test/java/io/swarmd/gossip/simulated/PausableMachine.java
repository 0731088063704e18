package io.swarmd.gossip.simulated;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.ForwardingEnvironment;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A machine in simulated time that can be paused. All events that were due meanwhile happen when it resumes. */
final class PausableMachine extends ForwardingEnvironment {

  private final List<Runnable> late = new ArrayList<>();
  private boolean paused;

  PausableMachine(Environment environment) {
    super(environment);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    List<Runnable> tasks = List.copyOf(late);
    late.clear();
    tasks.forEach(Runnable::run);
  }

  @Override
  public EventLoop newLoop(String name) {
    EventLoop loop = environment.newLoop(name);
    return new EventLoop() {
      private void run(Runnable task) {
        if (paused) {
          late.add(task);
        } else {
          task.run();
        }
      }

      @Override
      public void execute(Runnable task) {
        loop.execute(() -> run(task));
      }

      @Override
      public Timer schedule(Duration delay, Runnable task) {
        boolean[] cancelled = {false};
        Timer timer = loop.schedule(delay, () -> run(() -> {
          if (!cancelled[0]) {
            task.run();
          }
        }));
        return () -> {
          cancelled[0] = true;
          timer.cancel();
        };
      }

      @Override
      public boolean inLoop() {
        return loop.inLoop();
      }

      @Override
      public String name() {
        return name;
      }

      @Override
      public void close() {
        loop.close();
      }
    };
  }
}
