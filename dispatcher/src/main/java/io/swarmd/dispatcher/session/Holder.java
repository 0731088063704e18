package io.swarmd.dispatcher.session;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The process that has a node's session, and its probes. Only {@link #answered} may be called outside the dispatcher's loop. */
public final class Holder {

  /**
   * A process of a node.
   *
   * @param id empty for Docker Engines and releases before 0.6
   * @param address tells apart virtual machines that were cloned with their memory
   */
  public record Instance(String id, Optional<String> address) {}

  private final AtomicLong answered = new AtomicLong();
  private Instance instance = new Instance("", Optional.empty());
  private long probe;

  public Instance instance() {
    return instance;
  }

  public void instance(Instance current) {
    instance = current;
  }

  /** The number of the last probe; zero if there was none. */
  public long probe() {
    return probe;
  }

  public long nextProbe() {
    return ++probe;
  }

  public void answered(long number) {
    answered.accumulateAndGet(number, Math::max);
  }

  public boolean hasAnswered(long number) {
    return answered.get() >= number;
  }
}
