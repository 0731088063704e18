package io.swarmd.raftstore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a Ratis server. One of them closes the log when the server stops or the log cannot be written, while another may
 * still read it. That thread ends with a harmless exception, and Java would print it to the standard error.
 */
final class RatisThreads extends ThreadGroup {

  private static final Logger log = LoggerFactory.getLogger(RatisThreads.class);

  RatisThreads() {
    super("ratis");
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains("SegmentedRaftLog") && message.endsWith(" is CLOSED")) {
      log.debug("{} has found the Raft log closed", thread.getName(), failure);
    } else {
      super.uncaughtException(thread, failure);
    }
  }
}
