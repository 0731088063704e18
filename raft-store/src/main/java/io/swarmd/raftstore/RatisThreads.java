package io.swarmd.raftstore;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a Ratis server. One of them closes the log when the server stops or the log cannot be written, while another may
 * still read it. That thread ends with a harmless exception, and Java would print it to the standard error.
 */
final class RatisThreads extends ThreadGroup {

  private static final Logger log = LoggerFactory.getLogger(RatisThreads.class);

  private final Consumer<Throwable> onError;

  /** @param onError receives an {@link Error} that ends a thread, whose work nobody continues */
  RatisThreads(Consumer<Throwable> onError) {
    super("ratis");
    this.onError = onError;
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (failure instanceof Error) {
      onError.accept(failure);
    }
    String message = String.valueOf(failure.getMessage());
    if (message.contains("SegmentedRaftLog") && message.endsWith(" is CLOSED")) {
      log.debug("{} has found the Raft log closed", thread.getName(), failure);
    } else {
      super.uncaughtException(thread, failure);
    }
  }
}
