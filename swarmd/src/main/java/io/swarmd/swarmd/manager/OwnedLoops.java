package io.swarmd.swarmd.manager;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.ForwardingEnvironment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * An environment that closes all its loops together. For parts that are created once per manager and have no close method; parts
 * that start and stop with each term close their loops themselves. Thread-safe.
 */
final class OwnedLoops extends ForwardingEnvironment implements AutoCloseable {

  private final Queue<EventLoop> made = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  OwnedLoops(Environment environment) {
    super(environment);
  }

  @Override
  public EventLoop newLoop(String name) {
    EventLoop loop = environment.newLoop(name);
    made.add(loop);
    if (closed) { // a shared loop makes one when it is busy, also while the manager stops
      loop.close();
    }
    return loop;
  }

  @Override
  public void close() {
    closed = true;
    made.forEach(EventLoop::close);
  }
}
