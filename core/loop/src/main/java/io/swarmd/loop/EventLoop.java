package io.swarmd.loop;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time and in order. State that belongs to a loop is used only on the loop and needs no lock. A task must not
 * block; if it throws, that is logged and the loop continues.
 */
public interface EventLoop extends Executor, AutoCloseable {

  /** Runs the task after all earlier ones. Any thread may call; ignored once the loop is closed. */
  @Override
  void execute(Runnable task);

  /** Runs the task on this loop after the delay; zero or less means as soon as possible. */
  Timer schedule(Duration delay, Runnable task);

  /** Whether the caller runs on this loop. */
  boolean inLoop();

  /** The name given at creation. */
  String name();

  /** Stops after the current task; drops queued tasks and all timers. Does not wait. */
  @Override
  void close();
}
