package io.swarmd.swarmctl.command;

import com.google.common.base.Throwables;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** A call that runs in the background, so that independent calls to a distant manager share one round trip. */
public final class Pending<T> implements Supplier<T> {

  private static final int MAX_CALLS = 100;
  private static final Semaphore FREE = new Semaphore(MAX_CALLS);
  private static final Executor THREADS = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("call").factory());

  private final FutureTask<T> task;

  private Pending(FutureTask<T> task) {
    this.task = task;
  }

  /** Blocks while {@value #MAX_CALLS} others run. The call must not print, as the order of lines would vary. */
  public static <T> Pending<T> start(Supplier<T> call) {
    FutureTask<T> task = new FutureTask<>(call::get);
    FREE.acquireUninterruptibly();
    THREADS.execute(() -> {
      task.run();
      FREE.release();
    });
    return new Pending<>(task);
  }

  /** Waits for the result, and throws what the call threw. */
  @Override
  public T get() {
    try {
      return task.get();
    } catch (ExecutionException failed) {
      Throwables.throwIfUnchecked(failed.getCause());
      throw new IllegalStateException(failed);
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }
}
