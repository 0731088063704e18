package io.swarmd.simulation.machine;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.ForwardingEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The environment of one process, with its own wall clock. When the process is killed, all its event loops stop. */
public final class ProcessEnvironment extends ForwardingEnvironment {

  private final List<EventLoop> loops = new ArrayList<>();
  private Duration clockShift = Duration.ZERO;
  private boolean dead;

  public ProcessEnvironment(Environment environment, Duration clockShift) {
    super(environment);
    this.clockShift = clockShift;
  }

  /** Changes the wall clock of this process. */
  public void shiftClock(Duration by) {
    clockShift = clockShift.plus(by);
  }

  public Duration clockShift() {
    return clockShift;
  }

  /** Kills the process and all its event loops. */
  public void kill() {
    dead = true;
    loops.forEach(EventLoop::close);
  }

  @Override
  public Instant now() {
    return environment.now().plus(clockShift);
  }

  @Override
  public EventLoop newLoop(String name) {
    EventLoop loop = environment.newLoop(name);
    loops.add(loop);
    if (dead) {
      loop.close();
    }
    return loop;
  }
}
